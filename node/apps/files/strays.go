package files

import (
	"bytes"
	"context"
	"slices"

	"pyvnode/node/apps/files/pack"
	"pyvnode/node/core/records/logindex"
)

// A stray is a copy of a document whose frame has lost its ID through damage. Only its bytes tell what it is. It is
// either at a place that the index still has for the document, or listed as not recorded.

// maxStrays is the number of documents without a record that are compared.
const maxStrays = 1024

// eraseStrays wipes the strays of a recorded document. It also wipes the same content under another salt, which an
// interrupted put leaves without a record.
func (l *library) eraseStrays(ctx context.Context, it item) error {
	var content []byte
	if it.isIntact() {
		object, _, _ := l.readDocument(ctx, it) // An unreadable document must still be erased.
		content = contentOf(object)
	}
	isCopy := func(object []byte) bool {
		_, err := it.add.Document(object)
		return err == nil || (content != nil && bytes.Equal(contentOf(object), content))
	}
	return l.read(ctx, func(v *logindex.View) error {
		known, err := l.packs.find(ctx, v, it.id)
		if err != nil {
			return err
		}
		return l.wipeStrays(ctx, v, known, isCopy)
	})
}

// contentOf returns an object without its header, which has the salt.
func contentOf(object []byte) []byte {
	_, content, _ := bytes.Cut(object, []byte("\n"))
	return content
}

// wipeStrays wipes the strays that isCopy selects. known has the places of the documents in question.
func (l *library) wipeStrays(ctx context.Context, v *logindex.View, known []place, isCopy func([]byte) bool) error {
	suspects, err := l.unrecordedPlaces(ctx, v)
	if err != nil {
		return err
	}
	suspects = append(suspects, slices.DeleteFunc(slices.Clone(known), func(at place) bool { return at.State != pack.Void })...)

	for _, at := range suspects {
		object, err := pack.Read(l.packs.path(at.Pack), at.Frame)
		if err != nil {
			return err
		}
		if !isCopy(object) {
			continue
		}
		at.State = pack.Live
		if err := l.packs.wipe(ctx, v, []place{at}, pack.Void); err != nil {
			return err
		}
		if _, err := l.itemIn(ctx, v, at.ID); err != nil {
			return err
		}
	}
	return nil
}

// unrecordedPlaces returns the places of the documents that have no record.
func (l *library) unrecordedPlaces(ctx context.Context, v *logindex.View) (all []place, _ error) {
	rows, err := v.Names(ctx, logindex.Forward(withState(NotRecorded).prefix()), maxStrays)
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		id, err := idAtEnd(row)
		if err != nil {
			return nil, err
		}
		it, err := l.itemIn(ctx, v, id) // Its record may have arrived.
		if err != nil {
			return nil, err
		}
		if it.add == nil && it.dir == PacksDir {
			all = append(all, it.frame)
		}
	}
	return all, nil
}
