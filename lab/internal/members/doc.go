// Package members owns which nodes a lab has.
//
//   - [Roster] lists the nodes that a lab has or had, and knows what a reset returns to.
//   - [Record] is what new-node and remove-node have changed in a kept folder, and [FileName] is its file.
//   - [LastMasters] is which nodes were the masters in a kept folder, and [MastersFileName] is its file.
//   - [Aside] is a copy of the files of a node that leaves, and [WriteAccess] says whether a replica may need one.
//   - [Scene] has the rules for joining and leaving. They are functions of specs and a view, and ask no node.
//
// Whether a node's data is safe elsewhere is for package holdings to judge.
package members
