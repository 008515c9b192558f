package core_test

import (
	"errors"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
)

func TestFullDiskIsReportedBeforeAWaitForPeers(t *testing.T) {
	t.Parallel()
	c := &cluster{t: t}
	office := c.found("Office", "North")[0]
	office.options.MinFree = 1 << 60
	c.start(office)

	err := office.Host().Write(t.Context(), "note", ledgertest.Texts("text", "early"), nil)
	if !errors.As(err, new(*store.SpaceError)) {
		t.Errorf("the write returns %v", err)
	}
	if err := office.Host().MayWrite(); !errors.As(err, new(*store.SpaceError)) {
		t.Errorf("MayWrite returns %v", err)
	}
}

func TestFullDiskPutsANodeOutOfTouch(t *testing.T) {
	t.Parallel()
	c := &cluster{t: t}
	office := c.found("Office", "North")[0]
	office.options.MinFree = 1 << 60
	c.start(office)

	c.await("the disk to be named as the reason", func() bool {
		w := office.OutOfTouch()
		return w != nil && w.Reason == "disk-full"
	})
}
