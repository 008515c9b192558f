package files

import (
	"fmt"
	"io"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
)

const (
	// maxFilesPerOwner limits the files of one owner that a node keeps.
	maxFilesPerOwner = 10_000
	// reserveFactor times the ledger's minimum of free space stays free, so that the ledger keeps writing.
	reserveFactor = 4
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

// usage is what one owner's files take on this node. Statements without bytes take nothing.
type usage struct {
	files int
	bytes int64
}

func (u *usage) add(it item) {
	if it.hasBytes() {
		u.files++
		u.bytes += max(it.size, it.partial)
	}
}

// without returns the usage apart from a file that is about to be replaced.
func (u usage) without(it item) usage {
	var part usage
	part.add(it)
	return usage{files: u.files - part.files, bytes: u.bytes - part.bytes}
}

func usageOf(all []item, owner, own ledger.Origin) (u usage) {
	for _, it := range all {
		if it.owner(own) == owner {
			u.add(it)
		}
	}
	return u
}

var errTooLarge = problem.Refuse(problem.ClassUsage, overLimit, "split it, or compress it; nothing was kept",
	"the file is larger than the limit of %d MiB", notary.MaxSize>>20)

// checkQuota returns an error unless an owner with some usage may have another object.
func (l Limits) checkQuota(u usage, size int64) error {
	if u.files >= maxFilesPerOwner {
		return problem.Refuse(problem.ClassFailure, overLimit, "erase some of that party's files",
			"this node has reached its limit of %d files from one party", maxFilesPerOwner)
	}
	if l.PerOwner > 0 && u.bytes+size > l.PerOwner {
		return problem.Refuse(problem.ClassFailure, overLimit, "erase some of that party's files, or raise the setting "+settings.FilesQuota,
			"the file would exceed this node's limit of %d MiB from one party", l.PerOwner>>20)
	}
	return nil
}

// checkSpace returns an error unless the reserve stays free after size more bytes.
func (l Limits) checkSpace(data string, size int64) error {
	free, _, err := durable.Disk(data)
	if err != nil {
		return fmt.Errorf("measure the free disk space: %w", err)
	}
	if reserve := reserveFactor * l.MinFree; free < reserve+uint64(size) {
		return problem.Refuse(problem.ClassFailure, overLimit, "free some disk space",
			"the file would leave less than %d MiB free, which is %d times %s", reserve>>20, reserveFactor, settings.MinFree)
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
