package i18n

// The node inspector and the mouse.
var (
	OpenNodeLabel = text("open a node", "打开节点")
	OpenNodeTitle = text("open", "查看")
	MasterMark    = text("● master", "● 主节点")

	InspectLog       = text("Log", "日志")
	InspectConfig    = text("Configuration", "配置")
	InspectFiles     = text("Files", "文件")
	InspectNextTab   = text("next tab", "下一页")
	InspectOtherNode = text("other node", "其他节点")
	InspectEdit      = text("edit", "编辑")
	InspectSave      = text("save", "保存")
	InspectEmpty     = text("Nothing here yet.", "暂无内容。")
	InspectNoInfoFmt = text("No reply to INFO: %s", "INFO 没有得到回复：%s")
	InspectAtWorkFmt = text("At work: %s", "实际工作中：%s")
	InspectRewritten = text("Redis has rewritten this file: + added, - removed.", "Redis 改写过这个文件：+ 表示新增，- 表示删除。")
	InspectLogPaused = text("The log stands still while you read. Press end to follow it again.", "阅读旧日志时暂停刷新。按 end 继续跟踪。")
	InspectSaved     = text("Saved. Redis reads this file only when it starts: press f, then r.", "已保存。Redis 只在启动时读取此文件：先按 f，再按 r。")
	InspectUnsaved   = text("Not saved yet: ctrl+s saves, and another esc discards your changes.", "尚未保存：按 ctrl+s 保存，再按一次 esc 则放弃修改。")
	InspectConflict  = text("The file changed while you were editing. Another ctrl+s overwrites it.", "编辑期间文件已被改动。再按一次 ctrl+s 将覆盖它。")
	InspectTooLong   = text("This file is too long to edit here.", "文件太长，无法在这里编辑。")

	MouseHowToSelect = text("To select text, hold shift while you drag, or press f2 first.", "要选择文本，请按住 shift 拖动，或先按 f2。")
	MouseOff         = text("The mouse selects text now. Press f2 to click again.", "现在鼠标用于选择文本。按 f2 恢复点击。")
)
