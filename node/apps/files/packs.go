package files

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/apps/files/pack"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/logindex"
)

// PacksDir has the documents of private records, whether this party wrote them or received them.
const PacksDir = intake.PacksDir

// The index has these derived rows about packs.
//
//	/o/ID     the [place] of each of a document's frames
//	/v/PACK   the [packVersion] that those rows reflect
//	/packs    the start of the library that last compared the versions with the disk

const (
	placesPrefix   = "/o/"
	versionsPrefix = "/v/"
	packsRow       = "/packs"
)

// place locates a frame.
type place struct {
	Pack string `json:"pack"`
	pack.Frame
}

// packVersion changes whenever a pack is written to or replaced.
func packVersion(info fs.FileInfo) string { return fmt.Sprint(info.Size(), info.ModTime().UnixNano()) }

// packs stores the documents of a data directory. Its methods take a view, whose lock orders them.
type packs struct {
	dir string
	// open is the pack that gets new frames, and size its size. A node never appends to a pack of an earlier start,
	// which may end in a part of a frame.
	open string
	size int64
}

func (p *packs) path(name string) string { return filepath.Join(p.dir, name) }

// scan indexes the packs that have changed since they were last indexed.
func (p *packs) scan(ctx context.Context, v *logindex.View) error {
	return readNames(p.dir, func(names []string) error {
		for _, name := range names {
			if isLeftover(PacksDir + "/" + name) {
				continue
			}
			if err := p.scanOne(ctx, v, name); err != nil {
				return fmt.Errorf("read the pack %s: %w", name, err)
			}
		}
		return nil
	})
}

func (p *packs) scanOne(ctx context.Context, v *logindex.View, name string) error {
	info, err := os.Stat(p.path(name))
	if err != nil || info.IsDir() {
		return err
	}
	var indexed string
	if err := v.Get(ctx, versionsPrefix+name, &indexed); err != nil || indexed == packVersion(info) {
		return err
	}

	content, err := os.ReadFile(p.path(name))
	if err != nil {
		return err
	}
	return p.index(ctx, v, name, pack.Frames(content))
}

// index notes some frames of a pack, and its version.
func (p *packs) index(ctx context.Context, v *logindex.View, name string, frames []pack.Frame) error {
	info, err := os.Stat(p.path(name))
	if err != nil {
		return err
	}
	rows := map[string]any{versionsPrefix + name: packVersion(info)}
	for _, f := range frames {
		row := placesPrefix + f.ID.String()
		all, isKnown := rows[row].([]place)
		if !isKnown {
			if err := v.Get(ctx, row, &all); err != nil {
				return err
			}
		}

		all = slices.DeleteFunc(all, func(at place) bool { return at.Pack == name && at.Offset == f.Offset })
		if f.State != pack.Void {
			all = append(all, place{name, f})
		}
		if rows[row] = all; len(all) == 0 {
			rows[row] = nil
		}
	}
	return v.Write(ctx, rows)
}

// find returns the frames that the index has for a document, in their current states.
func (p *packs) find(ctx context.Context, v *logindex.View, id ledger.Hash) (all []place, err error) {
	if err := v.Get(ctx, placesPrefix+id.String(), &all); err != nil {
		return nil, err
	}
	for i := range all {
		all[i].ID = id
		if all[i].Frame, err = pack.Reread(p.path(all[i].Pack), all[i].Frame); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// addTo adds a document's frames to its holding.
func (p *packs) addTo(ctx context.Context, v *logindex.View, id ledger.Hash, h *holding) error {
	all, err := p.find(ctx, v, id)
	if all != nil {
		h.paths++
	}
	for _, at := range all {
		switch at.State {
		case pack.Live:
			h.dir = PacksDir
			h.frame = at
			h.size = max(at.Size, 1) // A frame without bytes is a damaged object too.
		case pack.Erased:
			h.marker = true
		}
	}
	return err
}

// packedObject is the object of a document.
type packedObject struct {
	id    ledger.Hash
	bytes []byte
}

// add durably stores some objects with one fsync, and returns their earlier frames.
func (p *packs) add(ctx context.Context, v *logindex.View, objects []packedObject) (replaced []place, _ error) {
	if p.open == "" || p.size >= pack.MaxSize || !durable.Exists(p.path(p.open)) {
		p.open = strings.ToLower(rand.Text())
		p.size = 0
	}
	var content []byte
	frames := make([]pack.Frame, len(objects))
	for i, o := range objects {
		old, err := p.find(ctx, v, o.id)
		if err != nil {
			return nil, err
		}
		replaced = append(replaced, old...)
		content, frames[i] = pack.Append(content, p.size, o.id, o.bytes)
	}

	name := p.open
	if err := p.write(content); err != nil {
		p.open = ""
		return nil, fmt.Errorf("store the documents: %w", err)
	}
	return replaced, p.index(ctx, v, name, frames)
}

// write appends to the open pack. If that fails, it leaves none of the content there.
func (p *packs) write(content []byte) error {
	if err := durable.MkdirAll(p.dir); err != nil {
		return err
	}
	f, err := os.OpenFile(p.path(p.open), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}

	if _, err = f.WriteAt(content, p.size); err == nil {
		err = f.Sync()
	}
	if err == nil && p.size == 0 {
		err = durable.SyncDir(p.dir)
	}
	if err != nil {
		return errors.Join(err, f.Truncate(p.size), f.Close())
	}
	p.size += int64(len(content))
	return f.Close()
}

// wipe overwrites the live frames among places with zeros, and sets their state.
func (p *packs) wipe(ctx context.Context, v *logindex.View, places []place, to pack.State) error {
	for _, at := range places {
		if at.State != pack.Live {
			continue
		}
		if err := pack.Wipe(p.path(at.Pack), at.Frame, to); err != nil {
			return err
		}
		at.State = to
		if err := p.index(ctx, v, at.Pack, []pack.Frame{at.Frame}); err != nil {
			return err
		}
	}
	return nil
}

// wipeDocument wipes all frames of a document.
func (l *library) wipeDocument(ctx context.Context, id ledger.Hash, to pack.State) error {
	return l.read(ctx, func(v *logindex.View) error {
		all, err := l.packs.find(ctx, v, id)
		if err != nil {
			return err
		}
		return l.packs.wipe(ctx, v, all, to)
	})
}

// storeDocuments stores verified objects in place of any earlier copies. isRepair says that the node may have had
// some of them before, and so may have strays. The caller must hold l.adding.
func (l *library) storeDocuments(ctx context.Context, objects []packedObject, isRepair bool) error {
	if len(objects) == 0 {
		return nil
	}
	for _, o := range objects {
		l.disk.noteCheck(o.id, false)
	}
	isCopy := func(other []byte) bool {
		return slices.ContainsFunc(objects, func(o packedObject) bool { return bytes.Equal(o.bytes, other) })
	}

	return l.read(ctx, func(v *logindex.View) error {
		replaced, err := l.packs.add(ctx, v, objects)
		if err == nil && (isRepair || replaced != nil) {
			err = l.wipeStrays(ctx, v, replaced, isCopy)
		}
		if err != nil {
			return err
		}
		return l.packs.wipe(ctx, v, replaced, pack.Void)
	})
}
