package datadir

import (
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
)

// ResubmitFile marks an earlier network whose dropped records the node has yet to store again by
// itself. Networks without it are left to the administrator, who may have entered their records again.
const ResubmitFile = "unconfirmed-to-resubmit"

// markForResubmitting writes [ResubmitFile] for the network now, which next replaces. It does not if
// the node's key is replaced or raised an alarm, or if the node is a restored copy, because somebody
// else may then have written the records.
func (d Dir) markForResubmitting(now, next *ledger.Genesis) error {
	key, err := identity.Read(d.Path)
	if err != nil {
		return nil // a node without a readable key writes nothing
	}
	own := ledger.OriginOf(key)
	if !now.MayWrite(own) || !next.MayWrite(own) || Pause(d.Path) != "" || len(health.ForeignWarnings(d.Path, own)) > 0 {
		return nil
	}
	earlier := store.EarlierData(d.Path, now.Network())
	if err := durable.MkdirAll(earlier); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(earlier, ResubmitFile), nil, 0o600)
}
