package datadir

import (
	"context"
	"crypto/ed25519"
	"path/filepath"

	"pyvnode/ledger/durable"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

// RememberedFile is the file in which a node keeps peer addresses between runs.
const RememberedFile = "peers.json"

// CosignedFile is the file in which a node records the checkpoints that it cosigned.
const CosignedFile = "cosigned.json"

// CheckpointsFile is the file in which a node saves cosigned checkpoints, from which it makes
// receipts after the network has ended.
const CheckpointsFile = "checkpoints.json"

// CheckpointHistoryDir has the earlier cosigned checkpoints of each party's log.
const CheckpointHistoryDir = "checkpoint-history"

// SyncLockFile is the lock file that makes checks and syncs take turns.
const SyncLockFile = "sync.lock"

// RestoringDir is the subdirectory in which a running node stages a restore.
const RestoringDir = "restoring"

// Dir is a data directory. Applications keep files there too, so the program must say what a change of
// network or key means for them. Package stores does that for pyvnode. All fields are required.
type Dir struct {
	Path string
	// Stores lists everything that belongs to the current network. The genesis document must be last,
	// so that an interrupted move or removal is resumed.
	Stores []Store
	// Rekey converts the files that depend on the node's key. It must be idempotent.
	Rekey func(data string, old, next ed25519.PrivateKey) error
	// Open is [OpenForReading], or a variant that also works while a node is running.
	Open func(context.Context, Options) (*Ledger, error)
}

// Store is a top-level file or directory that belongs to a network.
type Store struct {
	Name      string
	Dir       bool
	Private   bool // it holds secrets, so the network is in use if it exists
	Inherited bool // a certified successor keeps it
}

// RestorePending reports whether a data directory holds a staged restore for [Dir.Settle] to put in place.
func RestorePending(dir string) bool { return durable.Exists(filepath.Join(dir, RestoringDir)) }

// MarkNeverSynced records that a node has just joined, so that an audit does not take its empty
// ledger for the network's.
func MarkNeverSynced(dir string) error {
	return netstatus.MarkNeverSynced(filepath.Join(dir, health.BacklogFile))
}

// SyncPending reports whether a node has just joined, or was behind when it stopped.
func SyncPending(dir string) bool { return durable.Exists(filepath.Join(dir, health.BacklogFile)) }
