// Package members owns which nodes a lab has.
//
//   - [Roster] lists the nodes that a lab has or had, and knows what a reset returns to.
//   - [Record] is what new-node and remove-node have changed in a kept folder, and [FileName] is its file.
//   - [LastMasters] is which nodes were the masters in a kept folder, and [MastersFileName] is its file.
//   - [WriteAccess] says whether a replica may have writes of its own.
//   - [Scene] has the rules for joining and leaving. They are functions of specs and a view, and ask no node.
//
// Whether a node's data is safe elsewhere is for package holdings to judge.
package members
