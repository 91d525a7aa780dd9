package welcome

import (
	"cmp"
	"fmt"
	"slices"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/page"
)

// ShowBuildMenu shows the menus of "Build it yourself", with the first entry selected.
func (m *StartScreen) ShowBuildMenu() { m.submenu, m.selectedKey = buildMenu, "" }

// buildEntry returns the entry of "Build it yourself" in the main menu.
func (m *StartScreen) buildEntry() menuEntry {
	e := m.entryForLessons(string(buildMenu), i18n.MenuBuild.In(m.common.Lang), i18n.AboutBuild.In(m.common.Lang), m.buildLessons)
	e.msg = buildMenu
	return e
}

func (m *StartScreen) buildMenus() [2]menu {
	lang := m.common.Lang
	next := m.entryForLessons("b", i18n.MenuBuildNext.In(lang), i18n.AboutBuildNext.In(lang), m.buildLessons)
	claims := menuEntry{"c", i18n.MenuBuildClaims.In(lang), "", i18n.AboutBuildClaims.In(lang), next.preview, page.OpenHandout{}}
	left := []menuEntry{next, claims}
	if m.firstToTake(m.buildLessons) == "" { // one enter too many must not start the path again
		next.label, claims.description = i18n.MenuBuildAgain.In(lang), i18n.BuildDone.In(lang)
		left = []menuEntry{claims, next}
	}
	stage := func(key, chapter, label, about string) menuEntry {
		lessons := slices.DeleteFunc(slices.Clone(m.buildLessons), func(ex kit.Exercise) bool { return ex.Chapter != chapter })
		return m.entryForLessons(key, label, about, lessons)
	}
	return [2]menu{{i18n.MenuBuild.In(lang), left}, {i18n.MenuBuildStages.In(lang), []menuEntry{
		stage("1", "replication", i18n.MenuReplicas.In(lang), i18n.AboutBuildReplicas.In(lang)),
		stage("2", "sentinel", i18n.MenuSentinels.In(lang), i18n.AboutBuildSentinels.In(lang)),
		stage("3", "cluster", i18n.MenuCluster.In(lang), i18n.AboutBuildCluster.In(lang)),
		stage("4", "clusterwork", i18n.MenuBuildResize.In(lang), i18n.AboutBuildResize.In(lang)),
	}}}
}

// entryForLessons returns an entry that shows the progress in some lessons of the build path, and opens the next one or else the first.
func (m *StartScreen) entryForLessons(key, label, about string, lessons []kit.Exercise) menuEntry {
	next, note := m.firstToTake(lessons), fmt.Sprintf("%d/%d", m.countFinished(lessons), len(lessons))
	list := func(w, h int) []string { return m.lessonList(lessons, next, w, h) }
	return menuEntry{key, label, note, about, list, page.OpenLesson{ID: cmp.Or(next, lessons[0].ID), OnBuildPath: true}}
}

// firstToTake returns the ID of the first unfinished lesson that can run here, or "".
func (m *StartScreen) firstToTake(lessons []kit.Exercise) string {
	for _, ex := range lessons {
		if !m.course.Finished(ex.ID) && m.course.CanRun(ex) {
			return ex.ID
		}
	}
	return ""
}
