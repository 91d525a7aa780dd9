package i18n

// The claims in the source documents.
var (
	CheckHandoutLabel  = text("check a document", "核对讲义")
	HandoutKeyLabel    = text("claims", "讲义")
	ProveClaimLabel    = text("prove it", "去验证")
	OnlyDoubtfulClaims = text("doubtful claims only", "只看有问题的")
	AllClaims          = text("all claims", "全部说法")
	ClaimsCount        = plural("%d claim, %d in doubt", "%d claims, %d in doubt", "%d 条说法，%d 条有问题")
	ClaimsLegend       = text("✓ true  ✗ false  ↻ not always true  ≈ incomplete  · to do, to measure", "✓ 正确  ✗ 不对  ↻ 不总是对  ≈ 说得不全  · 步骤、计算")
	NoClaimMatches     = text("No section or claim matches these words.", "没有章节或说法包含这些词。")
	HelpHandoutHeading = text("Documents", "讲义")
	ClaimProvedInStep  = text("See it in “%s”, step %d: %s", "验证：“%s”第 %d 步：%s")
	ClaimTrue          = text("True.", "正确。")
	ClaimOutdated      = text("Outdated or not always true.", "已过时，或并非总是如此。")
	ClaimFalse         = text("False.", "不对。")
	ClaimIncomplete    = text("Incomplete.", "说得不全。")
	ClaimIsMeasurement = text("Something to measure.", "以实测为准。")
	ClaimIsInstruction = text("Something to do.", "一个操作步骤。")
)
