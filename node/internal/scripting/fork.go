package scripting

import (
	"redislab/node/internal/clients"
	"redislab/node/internal/core"
)

// fork returns a copy of the node that nobody else knows, as Redis gets one by fork(2). The copy has the data of this moment, and
// changes to it have no effect elsewhere. It listens nowhere, saves nothing, has no replicas and knows no cluster, so it serves all
// slots. player is the counterpart of c in the copy. The caller must end the copy with Kill. fork is called without the lock, and the
// node serves others meanwhile.
func (rt *Runtime) fork(c *clients.Client) (own *Runtime, player *clients.Client, err error) {
	if !rt.Enter() {
		return nil, nil, core.ErrNodeEnded
	}
	rt.Stats.TotalForks++
	if own, err = rt.NewFork(); err != nil {
		rt.Leave()
		return nil, nil, err
	}
	sizes := rt.dbSizes()
	rt.Leave()
	for i, size := range sizes {
		own.Keys.DB(i).Expect(size[0], size[1]) // slow for many keys, so not under the lock
	}
	if !rt.Enter() {
		own.Host.Kill()
		return nil, nil, core.ErrNodeEnded
	}
	player = own.Clients.CloneClientIntoFork(c)
	if !rt.Disk.CopyKeysToFork(own.Keys) {
		own.Host.Kill()
		return nil, nil, core.ErrNodeEnded
	}
	rt.Leave()
	return own, player, nil
}

// dbSizes returns how many keys and expiry times each database has.
func (rt *Runtime) dbSizes() (list [][2]int) {
	for i := range rt.Keys.Databases() {
		list = append(list, [2]int{rt.Keys.DB(i).Len(), rt.Keys.DB(i).Expires()})
	}
	return list
}
