package lab

import "redislab/lab/internal/nodes/owner"

// Owner returns a name for this process, made of letters, digits and hyphens. A lab uses it to mark whatever would outlive a killed
// process, such as its folder or a container. Once [OwnerLives] returns false for the name, a later process can remove those things.
func Owner() string { return owner.ProcessTag() }

// OwnerLives reports whether the process with the given [Owner] name is still running. It returns true if it cannot tell, for example for
// a process on another machine.
func OwnerLives(name string) bool { return owner.IsAlive(name) }

// RemoveLeftovers removes the temporary folders that a process's labs have in a folder such as [os.TempDir], and kills the processes that
// run for them. Use it for a process that was killed, or that exits without closing its labs. name is the [Owner] of that process.
func RemoveLeftovers(folder, name string) { owner.RemoveLeftovers(folder, name) }
