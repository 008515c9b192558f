package files

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/notary"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
)

// describe returns a file as users see it.
func (l *library) describe(ctx context.Context, it item) (f *client.File, err error) {
	f = &client.File{ID: it.id.String(), State: string(it.state()), Recipients: []client.FileParty{}}
	header := notary.Header{Owner: l.own}
	if it.hasObject() && l.checkReadable(it) == nil {
		header.Name = l.disk.header(it).Name
		f.Name = header.Name
	}
	// Only the object has the name, whose length is part of the recorded size. A name has at least one byte.
	header.Name = cmp.Or(header.Name, "?")
	if it.isDocument() {
		header.Name = notary.DocumentName
	}
	headerSize := int64(len(header.Line()))
	if it.add == nil {
		f.Size = max(0, it.size-headerSize)
		return f, nil
	}

	f.Size = max(0, it.add.Size-headerSize)
	f.Added = it.add.time.UTC()
	f.Ref = it.add.Match.String()
	if f.Owner, err = l.describeParty(ctx, it.history, it.add.party); err != nil {
		return nil, err
	}
	if f.Kind = it.add.Kind; it.isDocument() {
		content, err := readContent(ctx, it.add.Match)
		if err != nil {
			return nil, err
		}
		f.Key = content.Key()
	}

	listed := []ledger.Origin{it.add.party}
	for _, s := range it.deliveries() {
		for _, key := range s.recipients {
			if slices.Contains(listed, key) {
				continue
			}
			listed = append(listed, key)
			recipient, err := l.describeParty(ctx, it.history, key)
			if err != nil {
				return nil, err
			}
			if s != it.add {
				recipient.SharedBy = l.nameOf(ctx, s.party)
			}
			f.Recipients = append(f.Recipients, recipient)
		}
	}
	slices.SortFunc(f.Recipients, func(a, b client.FileParty) int { return strings.Compare(a.Party, b.Party) })
	return f, nil
}

func readContent(ctx context.Context, at logindex.Match) (document.Content, error) {
	e, err := at.Read(ctx)
	if err != nil {
		return document.Content{}, fmt.Errorf("read entry %v: %w", at, err)
	}
	return document.Parse(e.Header.Kind, e.Record)
}

// nameOf returns the name of a party or of an observer that this party has admitted, or else the peer ID.
func (l *library) nameOf(ctx context.Context, key ledger.Origin) string {
	if name := partyName(ctx, l.copied, key); name != "" {
		return name
	}
	for _, o := range l.ownObservers(ctx) {
		if o.Peer == key {
			return o.Name
		}
	}
	return key.String()
}

// partyName returns the latest name of a current or former party, or "". If that name could also mean another party,
// it returns the permanent name.
func partyName(ctx context.Context, r *records.Reader, key ledger.Origin) string {
	parties := r.Genesis().Parties
	name := cmp.Or(parties[key], r.FormerNames(ctx)[key])
	holder, err := parties.Parse(name)
	if isTaken := r.PartyNames(ctx).Has(name) || (err == nil && holder != key); !isTaken {
		return name
	}

	for _, in := range slices.Backward(r.Ledgers(ctx)) {
		if permanent := in.PartyNames(ctx).Of(key); permanent != "" {
			return permanent
		}
	}
	return name
}

// describeParty returns a party with its confirmed claims about a file.
func (l *library) describeParty(ctx context.Context, h history, key ledger.Origin) (client.FileParty, error) {
	p := client.FileParty{
		Origin: key.String(),
		Party:  l.nameOf(ctx, key),
		Own:    key == l.own,
		CutOff: key != l.own && !l.mayReceive(ctx, key),
	}
	p.Observer = !l.reader.Genesis().Names(key) && l.mayReceive(ctx, key)

	times := map[notary.Action]*time.Time{notary.Received: &p.Received, notary.Erased: &p.Erased, notary.Kept: &p.Kept}
	for _, c := range []claim{h.last(key, true, notary.Received), h.confirmedDecision(key)} {
		if !c.confirmed {
			continue
		}
		e, err := c.Read(ctx)
		if err != nil {
			return p, fmt.Errorf("read entry %v: %w", c.Match, err)
		}
		*times[c.action] = ledger.EntryTime(&e.Header)
	}
	return p, nil
}
