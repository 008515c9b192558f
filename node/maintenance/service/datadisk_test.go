package service

import (
	"crypto/rand"
	"strings"
	"testing"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/node/core/identity"
)

func TestCheckDataDisk(t *testing.T) {
	t.Setenv("CACHE_DIRECTORY", t.TempDir())
	data := t.TempDir()
	if _, _, err := identity.Create(data, rand.Reader); err != nil {
		t.Fatal(err)
	}
	key := stateOf(data).Key

	for name, c := range map[string]struct {
		last      dataState
		isRefused bool
	}{
		"a stray node below the mount point": {dataState{Path: data, Key: "other", HasOwnDisk: true}, true},
		"the node has moved to this disk":    {dataState{Path: data, Key: key, HasOwnDisk: true}, false},
		"the node has a new key":             {dataState{Path: data, Key: "other"}, false},
		"another data directory":             {dataState{Path: "/other", Key: "other", HasOwnDisk: true}, false},
	} {
		if err := jsonfile.Write(lastDataFile(), c.last, durable.Private); err != nil {
			t.Fatal(err)
		}
		err := CheckDataDisk(data, false)
		if isRefused := err != nil && strings.Contains(err.Error(), "disk of its own"); isRefused != c.isRefused {
			t.Errorf("%s: %v", name, err)
		}
	}
}
