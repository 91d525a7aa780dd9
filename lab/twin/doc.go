// Package twin builds a lab's topology from the files of a real deployment, and finds out which single failures it survives.
//
//	tw, err := twin.Load(twin.Options{}, "conf")
//	topology, err := tw.Topology()
//	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) { … })
//
// A twin takes roles, places, slots, versions, faults and every setting that our node acts on. Scripts and paths never reach it,
// passwords become stand-ins, and an address is at most the label of a host.
//
// The manual is lab/WHATIF.md. The following sections have the details that it leaves out.
//
// # Input
//
// Anything that package evidence reads can be input. The environment is ignored. Only these files are opened: the input, its base
// or override file, and what a named file refers to within its folder.
//
//   - Compose: several named files merge as with -f. An override file, or the base file of an overlay, is added by itself.
//     Variables come from .env, or else .env.example.
//   - A container's shell script is interpreted, not run. It is refused if it leaves the supported subset, or if its
//     result would depend on the run. Containers may read 64 MB, in 5,000 commands of up to 1 MB each.
//     A test compares the subset with real dash, bash and GNU sed, but not with Alpine's BusyBox.
//   - A configuration file with unbalanced quotes or a byte order mark can't pass, because Redis would refuse to start.
//   - Deployment files can expand to at most 8 MB, 50,000 YAML values and 100 levels.
//   - An image named redislab-node or redislab-redis is taken as the lab's own, and its Dockerfile isn't read.
//   - Without its --cluster create command, a cluster's verdict is "can't tell".
//   - On a swarm, a service's name is a virtual IP address, unless endpoint_mode is dnsrr.
//   - Helm: values get Helm's types, so an unquoted yes is true. For a subchart, add the parent's Chart.yaml and values.yaml.
//     Only those of Argo CD are built in.
//     As in Helm, a key with dots in a values file doesn't set a nested value.
//   - A key that isn't modelled is named in the report. Only the failures that it could affect become "can't tell".
//   - The parser of the lab's server checks each whole configuration, but not modules and included files. A directive that only a
//     later release might know gives "can't tell".
//
// # The twin
//
//   - used_memory becomes the setting dataset.
//   - Dead nodes, broken links and failing saves stay as they are. A restart undoes what CONFIG SET has changed.
//   - A node without a configuration gets that of another node, except for replica-priority and cluster-replica-no-failover.
//   - Package evidence observes the twin. Any difference from the original in roles, links, counts, error states or findings
//     gives "can't tell", and the failures in that shard get no outcome. A finding that the twin lacks counts for
//     all shards.
//     If the twin contradicts the nodes' replies, the report also proposes no change.
//   - A replica with other users or lower limits than its master also gives "can't tell", since only the real application would
//     notice the difference. So does a server whose file disagrees with its running settings.
//   - redislab up, play and explore start every node, without broken links, full disks or an impossible quorum, and warn about
//     that. To keep the zones, give them the file twin.txt from whatif's output folder.
//   - A twin that can't sync from its start, as with wrong passwords, never becomes ready for a replay.
//
// # The failures
//
// The client writes 20 times a second, or 4 times a second for each master if that is more. It asks the first running sentinel.
// The outage is the longest time for which some key took no writes.
//
//   - If a dying master's replicas differ, each of them gets a turn as its successor.
//   - If sentinels monitor a container's name, the master's death is played twice: with fast DNS, and with look-ups of 5 s. The
//     worse result counts.
//   - A restart takes 2 s. Without an orchestrator, it takes less if 2 s would cause a failover.
//   - In a second failover under sentinels, the successor dies with its host or zone. In a cluster, it dies alone.
//   - A trial waits long enough for a second election, or in a cluster for a fourth. It allows at most 10 minutes for such
//     retries.
//   - For Compose and Helm, a fix names the input's own keys, and is measured on a changed copy of the file. Above 20 nodes, a
//     fix is tried only with the failures that it is meant for.
//
// # Output
//
// In JSON, lost is -1 if the writes can't be read back, and worst_case has the loss that --max-lost judges. A second run replaces
// its own files in the folder of --out, so rename any that you have edited. If a failure has twin_differs, its figures
// describe only the twin.
package twin
