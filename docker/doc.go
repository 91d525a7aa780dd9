// Package docker runs Redis topologies in containers: for any Go project's tests, in the style of testcontainers-go, and as a backend of
// a lab.
//
//	func TestMyService(t *testing.T) {
//		c, err := docker.RunCluster(t.Context(), docker.Masters(3), docker.Replicas(1), docker.Lab(lab.Strict()))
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
// By default, the cluster client of go-redis reloads its slot map once a minute, or when a node redirects it. Since
// 9.24, a client without a Dialer also does so at its first failed dials. A frozen master causes neither, so without
// ClusterStateReloadInterval the client stays with it for up to a minute. The same happens with real Redis.
//
// Redis nodes tell clients and each other the addresses of nodes, so the same addresses must work on this machine and in the containers.
// Therefore the containers of a lab share a network, in which each node has a loopback address of its own, and the lab opens the nodes'
// public addresses, 127.0.0.1:PORT, on both sides. That works wherever containers run, even if this machine cannot reach them, as with
// Docker Desktop. A container of your own reaches the nodes through [WithNetwork], or joins their network with [Deployment.NetworkMode].
// All connections between the two sides, and between nodes, go through the lab, which can break them.
//
// Only an [Image] that you name is ever pulled. The lab's images contain only the programs, which are found next to this program or on
// PATH, or built by the Go compiler. All containers stop when this process exits, even if it is killed.
// Only docker pause can keep one alive. The lab follows what Docker's own commands do to a node's container.
//
// Containers mount the lab's folder if they can. Otherwise they get a volume, and the lab copies changes both ways: every 50 ms, before a
// node starts, after it ends, and whenever you ask a lab or node for a path.
//
// testcontainers-go has a reaper that removes the containers of a killed test. If the reaper's image is missing, this package turns the
// reaper off for the whole process, also for the containers of other modules, and logs that once.
// Set TESTCONTAINERS_RYUK_DISABLED=false to keep the reaper; its image is then pulled.
// The reaper can only be turned off before the first call of testcontainers-go, so create networks with
// [NewNetwork], or set the variable to true.
//
// If a running node must see a file at once, call its Dir method after writing the file. [Deployment.Container] returns a node's container.
// A killed process leaves stopped containers. They have the label redislab-lab.owner, and the next lab removes them.
// [Image] honours TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX, and skips the image's entrypoint, which would change the owner of the lab's files.
//
// # The folder
//
// Sub-packages:
//
//	relay                 carries connections into and out of the containers' network
//	relay/redislab-relay  the helper program that does so inside the containers
//	mirror                copies a folder to and from a container that can't mount it
//	internal/engine       chooses the Docker engine
//	kubernetes            the manifests, and their tests in a module of their own
//
// Other files:
//
//	Dockerfile            the three images of make image
//	docker-entrypoint.sh  the entrypoint of redislab-redis
//	base-image            chooses or builds the base image
//	up                    starts the Compose file in single, replicated, sentinel or cluster
//	stack*.yml            the files for a swarm
//
// # Details of the images
//
// README.md and REFERENCE.md explain the ordinary use.
// The licence texts are in the images' root folder. make image BASE=IMAGE replaces Debian's image.
// That base needs a shell, coreutils and setpriv, and gets gosu, nc and procps only if it has apt.
//
// make image tags each image twice: as latest, and with VERSION or else the commit. IMAGE_PREFIX=registry.example.com/team/ puts a
// registry before the images' names.
//
// If Docker can't pull debian:bookworm-slim, make image builds a base image with mmdebstrap.
//
// The Helm charts redis-ha 4.39 (DandyDeveloper) and redis 2.4 (groundhog2k) start and fail over with redislab-redis.
// We ran their containers on Docker, not on Kubernetes. The preStop hook of redis-ha fails on every Debian-based image,
// including ours, because it uses [[ under /bin/sh.
//
// If --ready stayed strict, replicas would turn unhealthy when their master died, and a swarm would stop them.
//
// The health checks find the server's port, password and TLS settings in /dev/shm. --ready takes --replicas N and --sentinels N.
// "redis-server FILE" honours protected-mode in the file, but "redislab-node FILE" ignores it.
//
// To give a Compose file another subnet, put REDISLAB_NET=10.99.2 in the file .env beside it. The nodes keep their data if you change
// REDISLAB_NET after docker-compose down.
//
// redislab-redis gives /data and the working directory to user 999, and runs with umask 0077. A mounted folder or named volume keeps its
// owner if it holds another user's files, unless their names or the server's arguments show that they belong to Redis. You can replace
// /usr/local/bin/docker-entrypoint.sh. A shell as PID 1 ignores docker stop, so our entrypoints pass SIGTERM to a server that sh -c started.
//
// The images' redis-cli has no history, and refuses options that it lacks, such as --hotkeys. redis-check-aof doesn't check the line ending
// after each argument, and redis-check-rdb doesn't check the data of modules.
package docker
