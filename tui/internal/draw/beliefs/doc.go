// Package beliefs draws what the nodes of a cluster believe about each other: a row for every observer, a column for
// every observed node, and a list of disagreements below the table.
//
//	lines := beliefs.Draw(view, theme, kit.En, 76)
package beliefs
