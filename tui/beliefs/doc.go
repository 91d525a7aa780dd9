// Package beliefs draws what the nodes of a cluster believe about each other: a row for every observer, a column for
// every observed node, and below the table what the nodes disagree about.
//
//	lines := beliefs.Draw(view, theme, kit.En, 76)
package beliefs
