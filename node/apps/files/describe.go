package files

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/client"
)

// describe returns a file as users see it.
func (l *library) describe(ctx context.Context, it item) (f *client.File, err error) {
	f = &client.File{ID: it.id.String(), State: string(it.state()), Recipients: []client.FileParty{}}
	header := notary.Header{Owner: l.own}
	if it.hasObject() && l.checkReadable(it) == nil {
		header.Name = l.disk.header(it.dir, it.id).Name
		f.Name = header.Name
	}
	// Only the object has the name, whose length is part of the recorded size. A name has at least one byte.
	header.Name = cmp.Or(header.Name, "?")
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
	for _, key := range it.add.recipients {
		recipient, err := l.describeParty(ctx, it.history, key)
		if err != nil {
			return nil, err
		}
		f.Recipients = append(f.Recipients, recipient)
	}
	slices.SortFunc(f.Recipients, func(a, b client.FileParty) int { return strings.Compare(a.Party, b.Party) })
	return f, nil
}

// describeParty returns a party with its confirmed claims about a file.
func (l *library) describeParty(ctx context.Context, h history, key ledger.Origin) (client.FileParty, error) {
	p := client.FileParty{
		Origin: key.String(),
		Party:  cmp.Or(l.reader.Genesis().Parties[key], l.reader.FormerNames(ctx)[key], key.String()),
		Own:    key == l.own,
		CutOff: key != l.own && !l.mayExchange(ctx, key),
	}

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
