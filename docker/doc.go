// Package docker runs Redis topologies in containers: for any Go project's tests, in the style of testcontainers-go, and as a backend of
// a lab.
//
//	func TestMyService(t *testing.T) {
//		c, err := docker.RunCluster(t.Context(), docker.Masters(3), docker.Replicas(1))
//		docker.CleanupContainer(t, c)
//		if err != nil {
//			t.Fatal(err)
//		}
//		url, err := c.ConnectionString(t.Context())
//		if err != nil {
//			t.Fatal(err)
//		}
//		options, err := redis.ParseClusterURL(url)
//		if err != nil {
//			t.Fatal(err)
//		}
//		options.ClusterStateReloadInterval = time.Second
//		client := redis.NewClusterClient(options)
//		c.MasterOf(t, "user:7").Kill() // c is a lab, too
//		checkMyService(t, client)
//	}
//
// ClusterStateReloadInterval lets the client leave a frozen master sooner: see lab/docs/TESTS.md#clusters.
//
// A node has the same address on this machine and in the containers, and all connections go through the lab, which can
// break them. A container of your own reaches the nodes through [WithNetwork], or joins their network with
// [Deployment.NetworkMode]. [Deployment.Container] returns a node's container. If a running node must see a file at
// once, call its Dir method after writing the file.
//
// Only an [Image] that you name is ever pulled. All containers stop when this process exits, even if it is killed.
//
// testcontainers-go has a reaper that removes the containers of a killed test. If the reaper's image is missing, this
// package turns the reaper off for the whole process, unless you set TESTCONTAINERS_RYUK_DISABLED=false. It can do so
// only before the first call of testcontainers-go, so create networks with [NewNetwork].
//
// The manual is docker/TESTS.md. The images, and this folder's other files, are in docker/REFERENCE.md.
package docker
