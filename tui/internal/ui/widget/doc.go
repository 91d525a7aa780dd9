// Package widget provides the building blocks of pages: theme, frames, footers, menus, Markdown,
// and word wrap that works for Chinese. It knows nothing about Redis or lessons.
//
// A component keeps its own state, and its owner draws it:
//
//	menu := widget.NewMenu("Faults", []widget.MenuItem{{Key: "k", Label: "kill -9"}})
//	menu, picked := menu.Update(msg)      // picked is the index, or widget.NothingPicked
//	screen = widget.Overlay(screen, menu.View(theme, 76, 20), 80)
package widget
