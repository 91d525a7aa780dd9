package i18n

// The claims in the source documents.
var (
	Handout          = text("check your handout", "核对讲义")
	HandoutHint      = text("claims", "讲义")
	ProveIt          = text("prove it", "去验证")
	OnlyDoubtful     = text("doubtful claims only", "只看有问题的")
	AllClaims        = text("all claims", "全部说法")
	ClaimsCount      = text("%d claims, %d in doubt", "%d 条说法，%d 条有问题")
	ClaimsLegend     = text("✓ true  ✗ false  ↻ not always true  ≈ incomplete  · to do, to measure", "✓ 正确  ✗ 不对  ↻ 不总是对  ≈ 说得不全  · 步骤、计算")
	NoClaim          = text("No claim matches these words.", "没有说法包含这些词。")
	HelpHandout      = text("Claims", "说法")
	ProvedIn         = text("See it in “%s”, step %d: %s", "验证：“%s”第 %d 步：%s")
	ClaimTrue        = text("True.", "正确。")
	ClaimDated       = text("Outdated or not always true.", "已过时，或并非总是如此。")
	ClaimFalse       = text("False.", "不对。")
	ClaimVague       = text("Incomplete.", "说得不全。")
	ClaimCalculation = text("Something to measure.", "以实测为准。")
	ClaimSetUp       = text("Something to do.", "一个操作步骤。")
)
