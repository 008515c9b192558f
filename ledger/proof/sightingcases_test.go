package proof_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
)

// bidTime is when the record of every case is stored, unless its writer lies.
var bidTime = time.Date(2027, 1, 4, 14, 30, 5, 250_000_000, time.UTC)

const year = 365 * 24 * time.Hour

// after returns a header's time, d after bidTime.
func after(d time.Duration) uint64 { return uint64(bidTime.Add(d).UnixMilli()) }

// namedGenesis returns a network of five members, of which the first ones cosign.
func namedGenesis(tb testing.TB, quorum, cosigners int) *ledger.Genesis {
	names := []string{"alice", "bob", "carol", "dave", "erin"}
	doc := ledgertest.Doc(names...)
	doc.Cosigners = doc.Members[:cosigners]
	doc.Quorum = quorum
	doc.Parties = ledger.Parties{}
	for _, name := range names {
		doc.Parties[ledgertest.Origin(name)] = name
	}
	return ledgertest.Genesis(tb, doc)
}

// bid is a writer's log of four entries. The cases prove the second one.
type bid struct {
	tb      testing.TB
	genesis *ledger.Genesis
	writer  string
	log     []*ledger.Entry
}

func newBid(tb testing.TB, g *ledger.Genesis, writer string, stored uint64) *bid {
	b := &bid{tb: tb, genesis: g, writer: writer}
	log := &ledger.Log{Origin: ledgertest.Origin(writer)}
	for n := range 4 {
		e := resigned(writer, ledgertest.Sign(tb, g, writer, log, n), func(h *ledger.Header) { h.Time = stored })
		log.Advance(e)
		b.log = append(b.log, e)
	}
	return b
}

// resigned returns e with a changed header, signed by a party.
func resigned(party string, e *ledger.Entry, change func(*ledger.Header)) *ledger.Entry {
	h := e.Header
	h.Seen = slices.Clone(h.Seen)
	change(&h)
	return ledger.Sign(ledgertest.Key(party), h, e.Record)
}

// citing returns a party's entry that cites another entry.
func (b *bid) citing(party string, cited *ledger.Entry, at uint64) *ledger.Entry {
	e := ledgertest.Sign(b.tb, b.genesis, party, &ledger.Log{Origin: ledgertest.Origin(party)}, 9, cited.Citation())
	return resigned(party, e, func(h *ledger.Header) { h.Time = at })
}

// direct returns a party's sighting that cites the proven entry itself.
func (b *bid) direct(party string, at uint64) proof.Sighting {
	return proof.Sighting{Citing: b.citing(party, b.log[1], at)}
}

// indirect returns a party's sighting that cites the last entry of the log.
func (b *bid) indirect(party string, at uint64) proof.Sighting {
	return proof.Sighting{Citing: b.citing(party, b.log[3], at), Cited: b.log[3], Path: b.path(3)}
}

// path returns the inclusion proof of the proven entry among the first entries of the log.
func (b *bid) path(size uint64) []ledger.Hash {
	inclusion, err := proof.NewInclusion(1, size, leavesOf(b.log))
	if err != nil {
		b.tb.Fatal(err)
	}
	return inclusion.Path
}

// cosignatures maps each cosigner of a checkpoint to its time.
type cosignatures map[string]time.Time

// cosignedAfter returns cosignatures that are all made d after bidTime.
func cosignedAfter(d time.Duration, parties ...string) cosignatures {
	all := cosignatures{}
	for _, party := range parties {
		all[party] = bidTime.Add(d)
	}
	return all
}

// text returns the receipt in its text form.
func (b *bid) text(cosigned cosignatures) string {
	c := proof.Checkpoint{Origin: ledgertest.Origin(b.writer), Size: 4, Root: rootOf(b.log)}
	signed, err := proof.SignCheckpoint(b.genesis, ledgertest.Key(b.writer), c)
	for _, party := range slices.Sorted(maps.Keys(cosigned)) {
		if err == nil {
			signed, err = signed.Cosign(b.genesis, ledgertest.Origin(party), ledgertest.Key(party), cosigned[party])
		}
	}
	if err != nil {
		b.tb.Fatal(err)
	}

	r := proof.Receipt{Entry: b.log[1], Path: b.path(4), Checkpoint: signed.Note}
	return string(r.Append(nil))
}

// json returns the receipt in JSON, with any value as its sightings.
func (b *bid) json(cosigned cosignatures, seen any) string {
	return mustJSON(b.tb, map[string]any{"receipt": b.text(cosigned), "seen": seen})
}

func mustJSON(tb testing.TB, value any) string {
	raw, err := json.Marshal(value)
	if err != nil {
		tb.Fatal(err)
	}
	return string(raw)
}

// makeSightingVectors returns the cases. Their outcomes are written here, not taken from the code.
func makeSightingVectors(tb testing.TB) *sightingVectors {
	b := newBid(tb, namedGenesis(tb, 3, 4), "alice", after(0))
	return &sightingVectors{
		Genesis: string(b.genesis.Bytes()),
		Cases:   slices.Concat(b.sightingCases(), b.clockCases(), networkCases(tb), b.wrongCases(), b.malformedCases(), b.fileCases()),
	}
}

// existed returns the expected outcome of a case. Names are separated by spaces.
func existed(by, parties, notShown string, seen ...string) *existence {
	return &existence{
		By:       by,
		Parties:  strings.Fields(parties),
		Seen:     append([]string{}, seen...),
		NotShown: strings.Fields(notShown),
	}
}

// late are the cosignatures of a receipt that is fetched a year after its record was stored.
var late = cosignedAfter(year, "alice", "bob", "carol")

func (b *bid) sightingCases() []sightingVector {
	bob := b.direct("bob", after(time.Second))
	carol := b.indirect("carol", after(3*time.Second))
	dave := b.direct("dave", after(2*time.Second))
	const (
		byBob   = "bob 2027-01-04 14:30:07 UTC"
		byCarol = "carol 2027-01-04 14:30:09 UTC"
		byDave  = "dave 2027-01-04 14:30:08 UTC"
	)
	withoutSightings := existed("2028-01-04 14:30:06 UTC", "alice bob carol", "")

	return []sightingVector{{
		Name:      "a receipt as text",
		Receipt:   b.text(late),
		Existence: withoutSightings,
	}, {
		Name:      "JSON without sightings, and with a time that nobody signed",
		Receipt:   mustJSON(b.tb, map[string]string{"receipt": b.text(late), "existed_by": "2000-01-01T00:00:00.000Z"}),
		Existence: withoutSightings,
	}, {
		Name:      "null sightings",
		Receipt:   b.json(late, nil),
		Existence: withoutSightings,
	}, {
		Name:      "no sighting was found",
		Receipt:   b.json(late, []any{}),
		Existence: existed("2028-01-04 14:30:06 UTC", "alice bob carol", "bob carol dave"),
	}, {
		Name:      "too few sightings for a quorum",
		Receipt:   b.json(late, []any{carol}),
		Existence: existed("2028-01-04 14:30:06 UTC", "alice carol bob", "bob dave", byCarol),
		Flip:      true,
	}, {
		Name:      "a quorum of sightings",
		Receipt:   b.json(late, []any{carol, bob}),
		Existence: existed("2027-01-04 14:30:09 UTC", "alice bob carol", "dave", byBob, byCarol),
	}, {
		Name:      "the earliest sightings count, also of a party that did not cosign",
		Receipt:   b.json(late, []any{bob, carol, dave}),
		Existence: existed("2027-01-04 14:30:08 UTC", "alice bob dave", "", byBob, byCarol, byDave),
	}, {
		Name:      "a cosignature before the sighting",
		Receipt:   b.json(cosignedAfter(2*time.Second, "alice", "bob", "carol"), []any{carol}),
		Existence: existed("2027-01-04 14:30:08 UTC", "alice bob carol", "bob dave", byCarol),
	}}
}

func (b *bid) clockCases() []sightingVector {
	const latestSecond = 253402300798 // the end of the next one is in the year 10000
	soon := cosignedAfter(time.Second, "bob", "carol", "dave")
	writtenAt := func(stored uint64) string { return newBid(b.tb, b.genesis, "alice", stored).text(soon) }
	overflowing := cosignedAfter(0, "alice", "bob")
	overflowing["carol"] = time.Unix(math.MaxInt64, 0)

	return []sightingVector{{
		Name:      "the writer backdates its entry",
		Receipt:   writtenAt(after(-year)),
		Existence: existed("2027-01-04 14:30:07 UTC", "alice bob carol", ""),
	}, {
		Name:      "the writer's clock is fast",
		Receipt:   writtenAt(after(time.Hour)),
		Existence: existed("2027-01-04 15:30:06 UTC", "alice bob carol dave", ""),
	}, {
		Name:      "a quorum of other cosigners has slow clocks",
		Receipt:   b.text(cosignedAfter(-year, "bob", "carol", "dave")),
		Existence: existed("2027-01-04 14:30:06 UTC", "alice bob carol dave", ""),
	}, {
		Name:      "a sighting without a time",
		Receipt:   b.json(late, []any{b.direct("dave", 0)}),
		Existence: existed("2028-01-04 14:30:06 UTC", "alice dave bob", "bob carol", "dave 1970-01-01 00:00:01 UTC"),
	}, {
		Name:      "a sighting with the greatest time",
		Receipt:   b.json(late, []any{b.direct("dave", math.MaxUint64)}),
		Existence: existed("2028-01-04 14:30:06 UTC", "alice bob carol", "bob carol", "dave "),
	}, {
		Name:      "a cosignature with the greatest time",
		Receipt:   b.text(overflowing),
		Existence: existed("", "alice bob carol", ""),
	}, {
		Name:      "the end of the year 9999",
		Receipt:   writtenAt(latestSecond*1000 + 999),
		Existence: existed("9999-12-31 23:59:59 UTC", "alice bob carol dave", ""),
	}, {
		Name:      "just after the year 9999",
		Receipt:   writtenAt((latestSecond + 1) * 1000),
		Existence: existed("", "alice bob carol dave", ""),
	}}
}

func networkCases(tb testing.TB) []sightingVector {
	in := func(name string, quorum, cosigners int, writer string, cosigned cosignatures, want *existence) sightingVector {
		b := newBid(tb, namedGenesis(tb, quorum, cosigners), writer, after(0))
		return sightingVector{Name: name, Genesis: string(b.genesis.Bytes()), Receipt: b.text(cosigned), Existence: want}
	}
	const (
		whenStored = "2027-01-04 14:30:06 UTC"
		yearLater  = "2028-01-04 14:30:06 UTC"
	)

	return []sightingVector{
		in("nobody cosigns", 0, 0, "alice", nil, existed(whenStored, "alice", "")),
		in("only the writer cosigns", 1, 1, "alice", cosignedAfter(year, "alice"), existed(whenStored, "alice", "")),
		in("the writer is no cosigner", 2, 2, "erin", cosignedAfter(year, "alice", "bob"), existed(yearLater, "erin alice bob", "")),
		in("the writer did not cosign", 2, 3, "carol", cosignedAfter(year, "alice", "bob"), existed(yearLater, "carol alice", "")),
	}
}

// refused returns a case whose sightings are invalid.
func (b *bid) refused(name string, seen any) sightingVector {
	return sightingVector{Name: name, Reason: proof.ReasonSeen, Receipt: b.json(late, seen)}
}

// wrongCases returns well-formed sightings that prove nothing. Unless its name says otherwise, each
// header is signed by its origin.
func (b *bid) wrongCases() []sightingVector {
	at := after(0)
	good := b.indirect("bob", at)
	rival := newBid(b.tb, b.genesis, "alice", at+1)
	wrong := func(name string, s proof.Sighting) sightingVector { return b.refused(name, []any{s}) }
	withCiting := func(signer string, change func(*ledger.Header)) proof.Sighting {
		return proof.Sighting{Citing: resigned(signer, good.Citing, change), Cited: good.Cited, Path: good.Path}
	}
	withCited := func(signer string, change func(*ledger.Header)) proof.Sighting {
		cited := resigned(signer, good.Cited, change)
		return proof.Sighting{Citing: b.citing("bob", cited, at), Cited: cited, Path: good.Path}
	}
	unchanged := func(*ledger.Header) {}
	otherNetwork := func(h *ledger.Header) { h.Network[0] ^= 1 }

	return []sightingVector{
		b.refused("a repeated sighting", []any{good, good}),
		b.refused("two sightings by one cosigner", []any{good, b.direct("bob", at)}),
		wrong("by a member that is no cosigner", b.direct("erin", at)),
		wrong("by the writer", withCiting("alice", func(h *ledger.Header) { h.Origin = ledgertest.Origin("alice") })),
		wrong("the citing entry is signed by another party", withCiting("carol", unchanged)),
		wrong("the citing entry is of another network", withCiting("bob", otherNetwork)),
		wrong("the citing entry breaks a rule", withCiting("bob", func(h *ledger.Header) { h.Height = 0 })),
		wrong("no citation", withCiting("bob", func(h *ledger.Header) { h.Seen = nil })),
		wrong("a citation of another position", withCiting("bob", func(h *ledger.Header) { h.Seen[0].Seq++ })),
		wrong("a citation of another log", withCiting("bob", func(h *ledger.Header) { h.Seen[0].Origin = ledgertest.Origin("dave") })),
		wrong("the cited entry is signed by another party", withCited("carol", unchanged)),
		wrong("the cited entry is of another network", withCited("alice", otherNetwork)),
		wrong("the cited entry is in another log", withCited("carol", func(h *ledger.Header) { h.Origin = ledgertest.Origin("carol") })),
		wrong("the same position on another branch", rival.direct("bob", at)),
		wrong("a later position on another branch", rival.indirect("bob", at)),
		wrong("a citation of an earlier entry", proof.Sighting{Citing: b.citing("bob", b.log[0], at), Cited: b.log[0]}),
		wrong("the proven entry as the cited one", proof.Sighting{Citing: b.direct("bob", at).Citing, Cited: b.log[1]}),
		wrong("no cited entry", proof.Sighting{Citing: good.Citing}),
		wrong("a path without a cited entry", proof.Sighting{Citing: b.direct("bob", at).Citing, Path: good.Path}),
		wrong("a short path", proof.Sighting{Citing: good.Citing, Cited: good.Cited, Path: good.Path[:1]}),
		wrong("65 hashes", proof.Sighting{Citing: good.Citing, Cited: good.Cited, Path: numbered(proof.MaxPath + 1)}),
		{
			Name:    "sightings do not replace cosignatures",
			Reason:  proof.ReasonQuorum,
			Receipt: b.json(cosignedAfter(0, "alice", "carol"), []any{good}),
		},
		{
			Name:    "sightings are checked last",
			Reason:  proof.ReasonQuorum,
			Receipt: b.json(cosignedAfter(0, "alice", "carol"), "wrong"),
		},
	}
}

// fileCases returns files that JSON parsers tend to read differently.
func (b *bid) fileCases() []sightingVector {
	text := mustJSON(b.tb, b.text(late))
	earlier := mustJSON(b.tb, b.text(cosignedAfter(0, "alice", "bob", "carol")))
	sighting := mustJSON(b.tb, b.direct("bob", after(time.Second)))
	withoutSightings := existed("2028-01-04 14:30:06 UTC", "alice bob carol", "")
	withSighting := existed("2028-01-04 14:30:06 UTC", "alice bob carol", "carol dave", "bob 2027-01-04 14:30:07 UTC")
	holds := func(name string, want *existence, format string, values ...any) sightingVector {
		return sightingVector{Name: name, Existence: want, Receipt: fmt.Sprintf(format, values...)}
	}
	fails := func(name, format string, values ...any) sightingVector {
		return sightingVector{Name: name, Reason: proof.ReasonForm, Receipt: fmt.Sprintf(format, values...)}
	}

	return []sightingVector{
		holds("a second receipt in capitals", withoutSightings, `{"receipt":%s,"Receipt":%s}`, text, earlier),
		holds("sightings in capitals", withoutSightings, `{"receipt":%s,"Seen":[%s]}`, text, sighting),
		holds("a repeated receipt", withoutSightings, `{"receipt":%s,"receipt":1,"receipt":%s}`, earlier, text),
		holds("repeated sightings", withoutSightings, `{"receipt":%s,"seen":[%s],"seen":null}`, text, sighting),
		holds("a repeated member of a sighting", withSighting, `{"receipt":%s,"seen":[{"citing":1e999,%s]}`, text, sighting[1:]),
		holds("a byte order mark before JSON", withoutSightings, "\ufeff\r\n{\"receipt\":%s}", text),
		holds("a byte order mark before text", withoutSightings, "\ufeff%s", b.text(late)),
		holds("text with Windows line endings", withoutSightings, "%s", strings.ReplaceAll(b.text(late), "\n", "\r\n")),
		holds("text without its last line feed", withoutSightings, "%s", strings.TrimSuffix(b.text(late), "\n")),
		holds("text with an empty line after it", withoutSightings, "%s\n", b.text(late)),
		fails("two byte order marks", "\ufeff\ufeff{\"receipt\":%s}", text),
		fails("only a receipt in capitals", `{"Receipt":%s}`, text),
		fails("a repeated receipt that is null", `{"receipt":%s,"receipt":null}`, text),
		fails("JSON that is cut off", `{"receipt":%s`, text),
		fails("a value that is not JSON", `{"receipt":%s,"other":NaN}`, text),
	}
}

func (b *bid) malformedCases() []sightingVector {
	type object = map[string]any
	direct := b.direct("bob", after(0))
	citing := base64.StdEncoding.EncodeToString(slices.Concat(direct.Citing.RawHeader, direct.Citing.Signature[:]))
	one := func(name string, sighting any) sightingVector { return b.refused(name, []any{sighting}) }

	return []sightingVector{
		b.refused("an object instead of a list", direct),
		b.refused("false instead of a list", false),
		b.refused("101 sightings", slices.Repeat([]object{{}}, proof.MaxSightings+1)),
		one("null instead of a sighting", nil),
		one("a string instead of a sighting", citing),
		one("an empty sighting", object{}),
		one("a readable time", object{"citing": citing, "time": "2000-01-01T00:00:00Z"}),
		one("a member in capitals", object{"Citing": citing}),
		one("a header in a list", object{"citing": []string{citing}}),
		one("a line feed in base64", object{"citing": citing + "\n"}),
		one("a header that is cut off", object{"citing": citing[:40]}),
		one("a null cited entry", object{"citing": citing, "cited": nil}),
		one("an empty cited entry", object{"citing": citing, "cited": ""}),
		one("a null path", object{"citing": citing, "path": nil}),
		one("a short hash", object{"citing": citing, "path": []string{"AAAA"}}),
	}
}
