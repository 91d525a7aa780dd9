package headless

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
)

// LessonResult.Measures has each value under its label on the screen, under the labels of earlier releases, and under a key for programs
// that is the same in all languages and releases. The text output shows only the first.
//
// So the labels are also JSON keys in run --json. If you reword one, list the old label in this file, or in
// formerLabelsByLoadKind in exercises/play/client_program.go.

// addMeasures adds measures under their labels.
func (l *LessonResult) addMeasures(measures []kit.Measure, lang kit.Lang) {
	for _, m := range measures {
		if l.Measures == nil {
			l.Measures = map[string]string{}
		}
		label := m.Name.In(lang)
		l.Measures[label] = m.Value
		if i, found := slices.BinarySearch(l.measureLabels, label); !found {
			l.measureLabels = slices.Insert(l.measureLabels, i, label)
		}
	}
}

// addLessonMeasures adds what a lesson has measured. The figures of a playground get their other keys from addLoadMeasures.
func (l *LessonResult) addLessonMeasures(ex kit.Exercise, measures []kit.Measure, lang kit.Lang) {
	l.addMeasures(measures, lang)
	if ex.Free {
		return
	}
	for _, m := range measures {
		for label := m.Name.In(lang); label != ""; label = formerLabels[label] {
			l.Measures[label] = m.Value
		}
		for label := m.Name.En; label != ""; label = formerLabels[label] {
			l.Measures[strings.Join(keyWord.FindAllString(strings.ToLower(label), -1), "_")] = m.Value
		}
	}
}

var keyWord = regexp.MustCompile(`[\pL\pN]+`)

// addLoadMeasures adds the final figures of loads. They replace the playground's own, which are a moment older.
func (l *LessonResult) addLoadMeasures(loads []lab.LoadStatus, lang kit.Lang) {
	for _, s := range loads {
		l.addMeasures(play.Figures(s, lang), lang)
		maps.Copy(l.Measures, play.FiguresForScripts(s, lang))
	}
}

// formerLabels maps the label of a lesson's measure to its previous label. Add a row when you reword a label: that keeps all its keys.
var formerLabels = map[string]string{
	"bytes of the file after the rewrite":                 "bytes of the log after the rewrite",
	"slowest SET during a full resync":                    "slowest SET during a full resynchronisation",
	"slowest SET normally":                                "slowest SET in peace",
	"time until sentinel-1 knew it":                       "sentinel-1 knows it after",
	"time until sentinel-2 knew it":                       "sentinel-2 knows it after",
	"time until sentinel-3 knew it":                       "sentinel-3 knows it after",
	"from the first order until the last replica follows": "from the first order to the last that follows",
	"replicas that resynced at once":                      "replicas on their way at once",
	"watched for":                                         "looked on for",
	"writes accepted after the cut for":                   "writes taken after the cut for",

	"全量复制期间最慢的 SET":              "全量同步期间最慢的 SET",
	"全量复制的字节数":                   "全量同步的字节数",
	"重写后的 AOF 字节数":               "重写后的日志字节数",
	"延迟，最慢的一次":                   "延迟，最差的一次",
	"期间发给从节点的字节数":                "期间发给副本的字节数",
	"PSYNC ID 偏移量+1 →":           "PSYNC 标识 偏移量+1 →",
	"一个从节点时积压缓冲区的内存":             "一个副本时积压缓冲区的内存",
	"两个从节点时积压缓冲区的内存":             "两个副本时积压缓冲区的内存",
	"积压缓冲区的大小":                   "缓冲区大小",
	"该从节点输出缓冲区里的字节数":             "该副本输出缓冲区里的字节数",
	"从命令流中读出 1000 条命令用时":         "从流中读出 1000 条命令用时",
	"写入 100000 字节时，发给从节点的字节数":    "写入 100 000 字节，发给副本的字节数",
	"30000 keys, 150 ms away：加载": "30000 keys, 150 ms away：载入",
	"30000 keys：加载":              "30000 keys：载入",
	"5000 keys：加载":               "5000 keys：载入",
	"sentinel-1 得知用时":            "sentinel-1 知道它用了",
	"sentinel-2 得知用时":            "sentinel-2 知道它用了",
	"sentinel-3 得知用时":            "sentinel-3 知道它用了",
	"从恢复到被降级":                    "从回来到被降级",
	"计划内故障转移丢失的已确认写入":            "计划内切换丢失的已确认写入",
	"从第一条命令到最后一个从节点改为复制新主节点":     "从第一道命令到最后一个跟上",
	"同时重新同步的从节点数":                "同时在途的副本数",
	"网络分区后仍接受写入的时间":              "断网后仍接受写入的时间",
	"用四台服务器时找到的键":                "四台服务器时找到的键",
	"从杀死主节点到从节点当选":               "从杀死到当选",
}
