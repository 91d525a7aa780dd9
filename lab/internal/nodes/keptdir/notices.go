package keptdir

import (
	"fmt"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/say"
)

func describeDonation(d donation) Notice {
	return Notice{d.replica.ID, say.Textf("%s has writes that its master %s lacks, so the master starts with that data",
		"%s 有其主节点 %s 缺少的写入，因此主节点改用这些数据启动", d.replica.ID, d.master.ID)}
}

func describeLeftOver(b *backup, isKept bool) Notice {
	if isKept {
		return Notice{Text: say.Textf("an earlier lab ended before it had checked its copy of the data in %s",
			"之前的实验环境还没有检查 %s 中的数据副本就结束了", b.path)}
	}
	return Notice{Text: say.Textf("an earlier lab ended before it had checked its copy of the data in %s; "+
		"nothing is missing, so that copy is now deleted",
		"之前的实验环境还没有检查 %s 中的数据副本就结束了；数据没有缺失，该副本现已删除", b.path)}
}

// describeDoubts names the files with the same doubt together.
func describeDoubts(n *nodeCopy, sets []*dataSet, doubts map[*dataSet]doubt) Notice {
	var findings []say.Text
	titles := map[say.Text][]say.Text{}
	for _, s := range sets {
		finding := doubts[s].describe()
		findings = lists.AppendNew(findings, finding)
		titles[finding] = append(titles[finding], say.Text{En: s.title()})
	}
	parts := lists.Map(findings, func(finding say.Text) say.Text {
		return say.Textf("%s (%s)", "%s（%s）", say.Join(titles[finding], " and ", " 和 "), finding)
	})
	where := say.Join(parts, " and ", "以及 ")
	for _, s := range sets {
		if gap := doubts[s].gap; doubts[s].err == nil && len(gap.Missing)+len(gap.Different) > 0 {
			return Notice{n.id, say.Textf("%s had data that the masters lack, in %s; its files are saved in %s",
				"%s 原有的部分数据不在主节点上，位于 %s；它的文件已保存到 %s", n.id, where, n.Path)}
		}
	}
	return Notice{n.id, say.Textf("%s may have had data that the masters lack, in %s; its files are saved in %s",
		"%s 原有的部分数据可能不在主节点上，位于 %s；它的文件已保存到 %s", n.id, where, n.Path)}
}

func (d doubt) describe() say.Text {
	if d.err != nil {
		return say.Textf("not compared: %s", "无法比较：%s", d.err)
	}
	var parts []say.Text
	for _, list := range []struct {
		title say.Text
		keys  []holdings.Key
	}{
		{say.Textf("missing", "缺少"), d.gap.Missing},
		{say.Textf("with another value", "值不同"), d.gap.Different},
		{say.Textf("not compared", "无法比较"), d.gap.Unknown},
	} {
		if len(list.keys) > 0 {
			parts = append(parts, say.Textf("%s: %s", "%s：%s", list.title, nameKeys(list.keys)))
		}
	}
	return say.Join(parts, "; ", "；")
}

func nameKeys(keys []holdings.Key) say.Text {
	const maxNamed = 3
	named := say.Join(lists.Map(keys[:min(len(keys), maxNamed)], nameKey), ", ", "、")
	if len(keys) <= maxNamed {
		return named
	}
	return say.Textf("%s and %d more", "%s 及另外 %d 个", named, len(keys)-maxNamed)
}

func nameKey(key holdings.Key) say.Text {
	name := fmt.Sprintf("%.40q", key.Name)
	switch {
	case key.IsLibrary():
		return say.Textf("the library %s", "函数库 %s", name)
	case key.DB != 0:
		return say.Textf("%s in database %d", "数据库 %[2]d 的 %[1]s", name, key.DB)
	}
	return say.Text{En: name}
}
