package auditpack

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode"

	"pyvnode/ledger"
	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
)

const (
	// A pack may unpack to maxRatio times its size, plus slack. Signatures and hashes, which make up
	// much of it, do not compress.
	maxRatio, slack = 30, 64 << 20
	maxManifest     = 256 << 20
	maxFindings     = 10_000
	maxFinding      = 8 << 10 // bytes
)

// Pack is an audit pack that is open for verification.
type Pack struct {
	manifest
	files map[string]*zip.File // those not yet checked
}

func invalid(format string, args ...any) error {
	return problem.Refuse(problem.ClassBad, "bad-audit-pack", "ask the treasurer for a new one, and do not unpack it first", "the audit pack is not valid: "+format, args...)
}

// Open reads a pack's directory and manifest.
func Open(r io.ReaderAt, size int64) (*Pack, error) {
	archive, err := zip.NewReader(r, size)
	if err != nil {
		return nil, invalid("it is not a ZIP file")
	}
	p, room := &Pack{files: map[string]*zip.File{}}, uint64(size)*maxRatio+slack
	for _, f := range archive.File {
		switch {
		case strings.HasSuffix(f.Name, "/"):
		case p.files[f.Name] != nil:
			return nil, invalid("it has %q twice", record.Shorten(f.Name))
		case f.UncompressedSize64 > room: // package zip stops at this size
			return nil, invalid("it unpacks to more than %d times its size", maxRatio)
		default:
			p.files[f.Name], room = f, room-f.UncompressedSize64
		}
	}
	raw, err := p.read(manifestFile, maxManifest)
	if err != nil {
		return nil, err
	}
	if err := jsonlimit.Unmarshal(raw, &p.manifest); err != nil {
		return nil, invalid("%s is malformed: %v", manifestFile, err)
	}
	isOdd := func(text string) bool { return len(text) > maxFinding || strings.ContainsFunc(text, unicode.IsControl) }
	texts := slices.Concat(p.Statements, p.NotChecked)
	if p.Format != format || len(texts) > maxFindings || slices.ContainsFunc(texts, isOdd) {
		return nil, invalid("%s is malformed", manifestFile)
	}
	if p.Version != networkVersion && p.Version != chainVersion {
		return nil, invalid("it has version %d, but this pyvnode supports only versions up to %d", p.Version, chainVersion)
	}
	return p, nil
}

// copy writes a file of the pack to w, and marks it as checked.
func (p *Pack) copy(w io.Writer, name string) error {
	f := p.files[name]
	if f == nil {
		return invalid("%q is missing", record.Shorten(name))
	}
	delete(p.files, name)
	r, err := f.Open()
	if err == nil {
		defer func() { _ = r.Close() }() // opened for reading only
		_, err = io.Copy(w, r)
	}
	if err != nil {
		return invalid("%q cannot be unpacked: %v", record.Shorten(name), err)
	}
	return nil
}

func (p *Pack) read(name string, limit uint64) ([]byte, error) {
	var content bytes.Buffer
	if f := p.files[name]; f != nil {
		if f.UncompressedSize64 > limit {
			return nil, invalid("%q is too large: the limit is %d MiB", record.Shorten(name), limit>>20)
		}
		content.Grow(int(f.UncompressedSize64) + bytes.MinRead)
	}
	err := p.copy(&content, name)
	return content.Bytes(), err
}

// ExtractLedger writes the pack's entry file to w. Call it once, before [Pack.Verify].
func (p *Pack) ExtractLedger(w io.Writer) error { return p.copy(w, ledgerFile) }

// Result describes a valid pack.
type Result struct {
	books.BookName
	books.Days
	StableID record.ContentID   `json:"stable_id"` // the book's first ID
	UpTo     records.Place      `json:"up_to"`
	Held     []books.HeldAmount `json:"held"`
	Entries  int                `json:"entries"`
	Names    int                `json:"names"`    // private names that are proven
	Receipts int                `json:"receipts"` // files that are proven
	// Withheld lists the entries for which the ledger records a receipt that the pack lacks.
	Withheld []string `json:"withheld"`
	// NoReceipt lists the payments that never had one.
	NoReceipt []string `json:"no_receipt"`
	// Described has the date, amount and public text of the payments in NoReceipt, by reference.
	Described map[string]string `json:"described,omitempty"`
	// Reconciliations are those of the annual report that ends with the pack's period, or else of the last year.
	Reconciliations []books.BankReconciliation `json:"reconciliations,omitempty"`
	// Check is the check of the whole book, as the pack's ledger has it.
	Check *books.BookCheck `json:"check"`
	// NotChecked lists the questions that the pack cannot answer.
	NotChecked []string `json:"not_checked"`
}

// Verify checks the pack against b, which must read the ledger from [Pack.ExtractLedger]. Every file
// must be proven by the ledger or follow from it.
func (p *Pack) Verify(ctx context.Context, b books.Reader, progress problem.Progress) (*Result, error) {
	q := p.question()
	balance, err := b.Balance(ctx, q, progress)
	if err != nil {
		return nil, err
	}
	v := &verifier{Pack: p, out: &Result{BookName: balance.BookName, UpTo: balance.UpTo, Held: balance.Held, Withheld: []string{}, NoReceipt: []string{}},
		proofs: map[string][]proof{}, details: map[string]books.PrivateDetails{}, digests: map[string]string{}}
	for _, one := range p.Proofs {
		v.proofs[one.Ref] = append(v.proofs[one.Ref], one)
	}
	if v.out.Days, err = p.Days(); err != nil {
		return nil, invalid("its period is malformed")
	}
	if err := p.transactions(ctx, b, progress, v.checkEntry); err != nil {
		return nil, err
	}
	if len(v.proofs) > 0 {
		return nil, invalid("it has a proof for %q, which is not an entry of the period", record.Shorten(slices.Min(slices.Collect(maps.Keys(v.proofs)))))
	}
	for _, report := range reports {
		want, have := sha256.New(), sha256.New()
		if err := cmp.Or(p.writeReport(ctx, want, b, report.as, v.details), p.copy(have, report.file)); err != nil {
			return nil, err
		}
		if !bytes.Equal(want.Sum(nil), have.Sum(nil)) {
			return nil, invalid("%s does not match the signed ledger", report.file)
		}
	}
	if len(p.files) > 0 {
		return nil, invalid("nothing proves the file %q", record.Shorten(slices.Min(slices.Collect(maps.Keys(p.files)))))
	}
	missing, err := books.Search(ctx, b, books.EntriesQuestion{BookQuestion: q, NoReceipt: true}, progress)
	if err != nil {
		return nil, err
	}
	v.out.Described = map[string]string{}
	for _, e := range slices.Backward(missing.Entries) {
		if _, inPeriod := v.details[e.Ref]; inPeriod {
			v.out.NoReceipt = append(v.out.NoReceipt, e.Ref)
			v.out.Described[e.Ref] = describe(&e.BookTransaction)
		}
	}
	v.out.Receipts = len(v.digests)

	if v.out.Reconciliations, err = p.reconciliations(ctx, b, q, progress); err != nil {
		return nil, err
	}
	for i := range v.out.Reconciliations {
		r := &v.out.Reconciliations[i]
		if len(p.Statements) > 0 { // any of these findings may be about money that the book lacks
			r.RejectEarlyStatement()
		}
		if slices.Contains(p.Unconfirmed, keyOf(*r)) {
			r.WithholdAgreement()
		}
	}

	if v.out.Check, err = b.Check(ctx, q, progress); err != nil {
		return nil, err
	}
	v.out.NotChecked = []string{"whether there are newer entries, and whether the receipts are genuine"}
	if v.out.Check.Statements = p.Statements; len(p.Statements) > 0 {
		v.out.NotChecked = append(v.out.NotChecked, "the findings about bank statements, which are as the treasurer's node reported them")
	}
	agreesEarly := func(r books.BankReconciliation) bool { return r.Agrees && r.StatementDate < r.Date }
	if slices.ContainsFunc(v.out.Reconciliations, agreesEarly) {
		v.out.NotChecked = append(v.out.NotChecked, "whether the bank shows further movements between its last statement and the year end")
	}
	v.out.NotChecked = append(v.out.NotChecked, p.NotChecked...)
	v.out.StableID = balance.StableIDOf(balance.ID).First()
	oldest, err := b.Balance(ctx, books.BookQuestion{Book: v.out.StableID.String(), Unjoined: true}, progress)
	if err != nil {
		return nil, err
	}
	if oldest.Forward != nil || (balance.Forward != nil && !balance.Forward.Joined) {
		v.out.NotChecked = append(v.out.NotChecked,
			"the entries and motions from before the parties changed, and the opening that was brought forward")
	}
	return v.out, nil
}

// describe returns a transaction's date, amounts and public text.
func describe(t *books.BookTransaction) string {
	var amounts []string
	for _, m := range t.Moves {
		amounts = append(amounts, m.Amount+" "+m.Asset.Name())
	}
	return fmt.Sprintf("%v, %s, %s", t.Day(), strings.Join(amounts, " + "), cmp.Or(t.Purpose, t.Category, string(t.Type)))
}

// verifier holds the state of [Pack.Verify].
type verifier struct {
	*Pack
	out     *Result
	proofs  map[string][]proof // those not yet checked, by reference
	details map[string]books.PrivateDetails
	digests map[string]string // of the receipts checked so far, by file name
}

// checkEntry checks a transaction's proofs and receipts.
func (v *verifier) checkEntry(t *books.BookTransaction) error {
	var revealed []vault.Revelation
	withheld := slices.Clone(t.Attached)
	for _, one := range v.proofs[t.Ref] {
		r, err := vault.ParseRevelation(one.Revelation)
		switch {
		case err == nil && one.File == "" && slices.Contains(t.Commits, r.Commit):
			revealed = append(revealed, *r)
		case err == nil && one.File != "" && slices.Contains(t.Attached, r.Commit):
			if err := v.checkReceipt(one.File, &r.Person); err != nil {
				return err
			}
			withheld = slices.DeleteFunc(withheld, func(h ledger.Hash) bool { return h == r.Commit })
		default:
			return invalid("a proof for entry %q does not match the signed ledger", t.Ref)
		}
	}
	delete(v.proofs, t.Ref)
	who := cmp.Or(t.Donor, t.Recipient)
	v.details[t.Ref] = reveal.DetailsOf(who, revealed)
	if v.out.Entries++; books.IsPrivateID(who) && v.details[t.Ref].Who != "" {
		v.out.Names++
	}
	if len(withheld) > 0 {
		v.out.Withheld = append(v.out.Withheld, t.Ref)
	}
	return nil
}

func (v *verifier) checkReceipt(name string, committed *vault.Person) error {
	if _, seen := v.digests[name]; !seen {
		content, err := v.read(name, vault.MaxFile)
		if err != nil {
			return err
		}
		v.digests[name] = fmt.Sprintf("%x", sha256.Sum256(content))
	}
	if v.digests[name] != committed.Number {
		return invalid("%q has changed since it was attached", record.Shorten(name))
	}
	return nil
}
