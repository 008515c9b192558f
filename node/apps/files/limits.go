package files

import (
	"context"
	"fmt"
	"io"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
)

const (
	// minUsage is what the smallest file counts towards a quota, because it takes a block of the disk.
	minUsage = 4 << 10
	// Files leave room for the ledger to keep writing: reserveFactor times its minimum of free space on top of
	// that minimum, but at most 1/reserveFraction of the disk.
	reserveFactor   = 3
	reserveFraction = 8
	// spaceCheckEvery is the number of bytes after which a transfer measures the free space again.
	spaceCheckEvery = 4 << 20
)

// overLimit is the reason code for a file that does not fit.
const overLimit = "file-limit"

// Limits bound the disk space that files take.
type Limits struct {
	PerOwner int64  // bytes; 0 means no limit
	MinFree  uint64 // bytes that the ledger keeps free
}

// usage returns what a file counts towards its owner's quota. A statement without bytes counts nothing.
func (h holding) usage() int64 {
	if !h.hasBytes() || h.dir == PacksDir {
		return h.size
	}
	return max(h.size, h.partial, minUsage)
}

var errTooLarge = problem.Refuse(problem.ClassUsage, overLimit, "split it, or compress it; nothing was kept",
	"the file is larger than the limit of %d MiB", notary.MaxSize>>20)

// checkQuota returns an error unless an owner may have an object of a size, in place of what the disk has of it.
func (a *App) checkQuota(ctx context.Context, owner ledger.Origin, replaced holding, size int64) error {
	t, err := a.totals(ctx)
	if err != nil {
		return err
	}
	if limit := a.limits.PerOwner; limit > 0 && t.Usage[ownerName(owner)]-replaced.usage()+max(size, minUsage) > limit {
		return problem.Refuse(problem.ClassFailure, overLimit, "erase some of that party's files, or raise the setting "+settings.FilesQuota,
			"the file would exceed this node's limit of %d MiB from one party", limit>>20)
	}
	return nil
}

// checkSpace returns an error unless the reserve stays free after size more bytes.
func (l Limits) checkSpace(data string, size int64) error {
	free, total, err := durable.Disk(data)
	if err != nil {
		return fmt.Errorf("measure the free disk space: %w", err)
	}
	if reserve := l.MinFree + min(reserveFactor*l.MinFree, total/reserveFraction); free < reserve+uint64(size) {
		return problem.Refuse(problem.ClassFailure, overLimit, "free some disk space, or lower the setting "+settings.MinFree,
			"the file would leave less than the %d MiB that stay free for the ledger", reserve>>20)
	}
	return nil
}

// spaceGuard is a writer that fails before it uses up the reserve. One check at the start is not
// enough, because other transfers fill the same disk.
type spaceGuard struct {
	to      io.Writer
	limits  Limits
	data    string
	allowed int64 // bytes until the next check
}

func (g *spaceGuard) Write(p []byte) (int, error) {
	if g.allowed < int64(len(p)) {
		if err := g.limits.checkSpace(g.data, int64(len(p))); err != nil {
			return 0, err
		}
		g.allowed = spaceCheckEvery
	}
	g.allowed -= int64(len(p))
	return g.to.Write(p)
}
