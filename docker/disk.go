package docker

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"redislab/docker/internal/mirror"
	"redislab/lab/backend"
	"redislab/lab/backend/owner"
	"redislab/lab/proc"
)

// sharedFolder is the lab's folder as containers have it. They mount it if they can write into it as this user. That fails with a remote engine, in
// a container that uses the host's engine, with mapped user IDs, and outside the folders that a virtual machine shares. Then they get a
// volume at the same path, and the lab keeps the two equal.
type sharedFolder struct {
	alwaysCopy bool

	prepareMu         sync.Mutex // held by prepareDisk
	folder            string     // "" until the first node starts
	volumeContainerID string     // the container that has the volume; "" if the folder is mounted

	mu          sync.Mutex
	mirror      *mirror.Mirror // nil if the folder is mounted
	lastSyncErr error          // of the latest sync
	stop        chan struct{}
	goroutines  sync.WaitGroup
}

// copyInterval is how often changes are copied while nobody asks for them. A lab reads the events of nodes at the same pace.
const copyInterval = 50 * time.Millisecond

// mirrorAddr is where the volume's keeper listens, in the relay's network.
const mirrorAddr = loopback + ":8"

// prepareDisk returns when the relay runs and a node can find its files.
func (p *pod) prepareDisk(ctx context.Context, spec backend.LaunchSpec) error {
	d := &p.folder
	d.prepareMu.Lock()
	defer d.prepareMu.Unlock()
	if d.folder == "" {
		mountable := make(chan bool, 1)
		go func() { mountable <- !d.alwaysCopy && p.canMount(ctx, spec.Dir) }()
		_, err := p.ensureRelay(ctx)
		if !<-mountable && err == nil {
			err = p.startMirror(ctx, filepath.Dir(spec.Dir))
		}
		if err != nil {
			return err
		}
		d.folder = filepath.Dir(spec.Dir)
	}
	if d.volumeContainerID == "" {
		return nil
	}
	for _, name := range proc.Followed(spec) { // the lab opens them before their first lines may have been copied
		file, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY, 0o644)
		if err != nil {
			return err
		}
		file.Close()
	}
	d.sync()
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.lastSyncErr
}

// canMount reports whether a file that a container writes into a node's folder appears here.
func (p *pod) canMount(ctx context.Context, dir string) bool {
	probe := filepath.Join(dir, ".probe-"+rand.Text())
	c, err := p.runHelper(ctx, []string{"touch", probe}, testcontainers.WithNoStart(),
		testcontainers.WithConfigModifier(func(c *container.Config) { c.User = currentUser() }),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
			h.NetworkMode, h.Mounts = "none", bindMount(filepath.Dir(dir))
		}))
	if err != nil {
		return false // the engine has no such folder
	}
	ctx, cancel := context.WithTimeout(ctx, startupTimeout)
	defer cancel()
	end := p.engine.ContainerWait(ctx, c.GetContainerID(), client.ContainerWaitOptions{Condition: container.WaitConditionNextExit})
	if _, err := p.engine.ContainerStart(ctx, c.GetContainerID(), client.ContainerStartOptions{}); err != nil {
		cancel()
	}
	select {
	case <-end.Result:
	case <-end.Error:
	}
	return os.Remove(probe) == nil
}

// bindMount mounts a folder at the same path. Unlike HostConfig.Binds, it does not make a missing folder on the engine's machine.
func bindMount(folder string) []mount.Mount {
	return []mount.Mount{{Type: mount.TypeBind, Source: folder, Target: folder}}
}

// startMirror makes the volume and begins to copy. The volume has no name, so the engine removes it with the last container that uses it.
func (p *pod) startMirror(ctx context.Context, folder string) error {
	keeper, err := p.runListeningHelper(ctx, []string{"mirror", mirrorAddr, folder}, testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
		h.NetworkMode = container.NetworkMode(p.sharedNamespaceMode())
		h.Mounts = []mount.Mount{{Type: mount.TypeVolume, Target: folder, VolumeOptions: &mount.VolumeOptions{Labels: map[string]string{ownerLabel: owner.ProcessTag()}}}}
	}))
	if err != nil {
		return fmt.Errorf("making a volume for the lab's folder: %w", err)
	}
	conn, err := p.Dial(ctx, netip.MustParseAddr(loopback), mirrorAddr)
	if err != nil {
		return fmt.Errorf("reaching the volume for the lab's folder: %w", err)
	}
	m, err := mirror.New(conn, folder)
	if err != nil {
		return err
	}
	d := &p.folder
	d.mu.Lock()
	defer d.mu.Unlock()
	d.volumeContainerID, d.mirror, d.stop = keeper.GetContainerID(), m, make(chan struct{})
	d.goroutines.Go(d.copyLoop)
	return nil
}

func (d *sharedFolder) copyLoop() {
	pause := time.NewTicker(copyInterval)
	defer pause.Stop()
	for {
		select {
		case <-d.stop:
			return
		case <-pause.C:
			d.sync()
		}
	}
}

// sync copies what has changed. The next start of a node reports an error, and so does close.
func (d *sharedFolder) sync() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.mirror != nil {
		d.lastSyncErr = d.mirror.Sync()
	}
}

// close stops copying. The last changes of a node were copied when it ended.
func (d *sharedFolder) close() error {
	d.mu.Lock()
	m, err := d.mirror, d.lastSyncErr
	d.mirror = nil
	d.mu.Unlock()
	if m == nil {
		return nil
	}
	close(d.stop)
	d.goroutines.Wait()
	return errors.Join(err, m.Close())
}

// mount gives a node's container the lab's folder.
func (d *sharedFolder) mount(h *container.HostConfig) {
	if d.volumeContainerID != "" {
		h.VolumesFrom = []string{d.volumeContainerID}
	} else {
		h.Mounts = append(h.Mounts, bindMount(d.folder)...)
	}
}

// fileOwner returns the owner of the nodes' files. In a volume that is root, the only user who exists in every mapping of user IDs.
func (d *sharedFolder) fileOwner() string {
	if d.volumeContainerID != "" {
		return "0:0"
	}
	return currentUser()
}

func currentUser() string { return fmt.Sprintf("%d:%d", max(os.Getuid(), 0), max(os.Getgid(), 0)) }
