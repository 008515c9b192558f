package taxclaim

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
)

// Claim lists the gifts of a period for which tax can be claimed back.
type Claim struct {
	books.BookName
	books.Days
	Scheme   *Scheme            `json:"scheme"`
	Rows     [][]string         `json:"rows"` // one cell per column
	Total    books.AssetBalance `json:"total"`
	Earliest book.Date          `json:"earliest,omitempty"` // the date of the first gift that is claimed
	LeftOut  []string           `json:"left_out"`           // reasons for omitting donors, with counts
	Omitted  []OmittedGift      `json:"omitted"`            // every gift of the period that is not claimed
	// Cautions lists the points to check before sending the claim.
	Cautions []string `json:"warnings"`
}

// ClaimDraft is a claim with the details needed to complete and record it.
type ClaimDraft struct {
	Claim
	Digest      string             `json:"digest"` // identifies its gifts and amounts; empty if there are none
	Unconfirmed []UnconfirmedDonor `json:"unconfirmed"`
	Recorded    []RecordedClaim    `json:"recorded"` // the earlier claims, oldest first
	// Unmarked is the claim whose file was written, but which is neither recorded nor withdrawn.
	Unmarked *RecordedClaim `json:"unmarked,omitempty"`
	// OverclaimedTax is the Gift Aid on claimed gifts that no longer qualify.
	OverclaimedTax books.AssetBalance `json:"overclaimed_tax,omitzero"`

	history *claimHistory
	amounts map[giftKey]int64 // what recording it adds to the history
}

// OmittedGift is a gift that a claim leaves out.
type OmittedGift struct {
	donors.DonatedGift
	Donor  string `json:"donor,omitempty"`
	Reason string `json:"reason"`
}

// donorTotal is one row of a claim.
type donorTotal struct {
	person   vault.Person
	name     donors.ClaimName
	declared string
	gifts    []donors.DonatedGift // by date, in one asset
}

// fields returns the values that a scheme's columns can refer to, by field name.
func (c *donorTotal) fields(s *Scheme) map[string]string {
	p, name := &c.person, c.name
	all := map[string]string{
		"": "", "title": name.Title, "first": name.First, "last": name.Last, "name": p.Name,
		"house": name.House, "address": addressOf(p), "addr1": p.Address, "addr2": p.Address2, "zip": strings.ToUpper(p.Zip), "city": p.City, "country": p.Country,
		"phone": p.Phone, "email": p.Email, "number": p.Number, "born": p.Born, "declared": c.declared, "date": "", "year": "", "amount": "",
	}
	if len(c.gifts) > 0 {
		last := c.gifts[len(c.gifts)-1].Date.Time()
		all["date"], all["year"], all["amount"] = last.Format(s.Date), last.Format("2006"), donors.Total(c.gifts)[0].Balance
	}
	return all
}

func addressOf(p *vault.Person) string {
	return strings.Join(slices.DeleteFunc([]string{p.Address, p.Address2, p.City}, func(s string) bool { return s == "" }), ", ")
}

// fieldWords names the fields that a scheme can require, where the field's own name is unclear.
var fieldWords = map[string]string{"first": "first name", "last": "name", "house": "address", "addr1": "address", "zip": "postcode", "born": "date of birth"}

// claimBuilder applies a scheme's rules to a book's gifts.
type claimBuilder struct {
	*ClaimDraft
	year    book.YearStart
	today   book.Date
	leftOut map[string]map[*donors.Group]bool // by reason
	respelt []string                          // see respelling
}

// Draft lists, for a tax office, the monetary gifts that a declaration of their donor covers, and
// why the others are left out. [Record] can then record the claim.
func Draft(ctx context.Context, from books.Reader, v bookvault.Reader, q books.BookQuestion, of books.Period, s *Scheme, p problem.Progress) (*ClaimDraft, error) {
	if !v.IsOpen() {
		return nil, vault.ErrNoVault
	}
	days, err := of.Days()
	if err != nil {
		return nil, err
	}
	all, err := donors.Read(ctx, from, v, q, books.Period{}, p) // a declaration may be noted on a gift of another year
	if err != nil {
		return nil, err
	}
	history, err := readHistory(v, all)
	if err != nil {
		return nil, err
	}
	out := &ClaimDraft{
		Claim:       Claim{BookName: all.Book.BookName, Days: days, Scheme: s, Rows: [][]string{}, LeftOut: []string{}, Omitted: []OmittedGift{}, Cautions: []string{}},
		Unconfirmed: []UnconfirmedDonor{}, Recorded: history.claims, history: history, amounts: map[giftKey]int64{},
	}
	if history.unmarked != nil {
		out.Unmarked = &history.unmarked.RecordedClaim
	}
	b := claimBuilder{
		ClaimDraft: out,
		year:       all.Book.YearStart,
		today:      book.DateOf(time.Now()),
		leftOut:    map[string]map[*donors.Group]bool{},
	}
	for _, donor := range donors.GroupByDonor(all.Gifts) {
		b.addDonor(donor)
	}
	for i := range all.Gifts {
		if g := &all.Gifts[i]; g.Donor.Name == "" && g.Within(days) {
			b.omit(&donors.Group{}, "without a name", g.Amounts...)
		}
	}
	for reason, groups := range b.leftOut {
		out.LeftOut = append(out.LeftOut, problem.Plural(len(groups), "donor", "donors")+" "+reason)
	}
	slices.Sort(out.LeftOut)
	if all.Book.RequireHistory() == nil { // otherwise claimed gifts may only seem to be gone
		b.reportOverclaims(all.Gifts)
	}
	out.Cautions = append(out.Cautions, b.respelt...)
	if n := len(out.Unconfirmed); n > 0 {
		out.Cautions = append(out.Cautions, "the name or house of "+problem.Plural(n, "donor", "donors")+" is not confirmed yet")
	}
	if len(out.amounts) > 0 {
		out.Digest = fmt.Sprintf("%.16x", sha256.Sum256(fmt.Append(nil, out.amounts))) // maps are printed in key order
	}
	return out, nil
}

// omit leaves out gifts. The reason completes the phrase "1 donor".
func (b *claimBuilder) omit(donor *donors.Group, reason string, gifts ...donors.DonatedGift) {
	if b.leftOut[reason] == nil {
		b.leftOut[reason] = map[*donors.Group]bool{}
	}
	b.leftOut[reason][donor] = true
	for _, gift := range gifts {
		b.Omitted = append(b.Omitted, OmittedGift{gift, donor.Person.Name, "a donor " + reason})
	}
}

// addDonor adds a donor's rows. Gift Aid needs one for each accounting period.
func (b *claimBuilder) addDonor(donor *donors.Group) {
	declarations, declared := donor.Declarations(), ""
	rows := map[book.Date][]donors.DonatedGift{}
	for _, g := range donor.Gifts {
		if declared = max(declared, g.Declared); !g.Within(b.Days) {
			continue
		}
		for _, gift := range g.Amounts {
			if earlier := b.history.gifts[giftKey{gift.Ref, gift.Asset}]; earlier.Units >= gift.KeptUnits() {
				b.omit(donor, fmt.Sprintf("with a gift that is already in claim %d", earlier.Claim), gift)
				continue
			} else if earlier.Units > 0 { // it has been corrected upwards
				gift = gift.Deduct(earlier.Units)
			}
			if reason := b.giftFault(donor, declarations, g, &gift); reason != "" {
				b.omit(donor, reason, gift)
				continue
			}
			var period book.Date
			if b.Scheme.Rules == hmrcRules {
				period, _ = b.year.Around(gift.Date)
			}
			rows[period] = append(rows[period], gift)
		}
	}
	if len(rows) > 0 && !slices.ContainsFunc(donor.Gifts, func(g *donors.Record) bool { return g.Declared != "" && !g.IsVoid() }) {
		b.Cautions = append(b.Cautions, "the declaration of "+donor.Person.Name+
			" is only in the row of a cancelled or refunded gift: copy it to another row if it is valid, and otherwise clear it")
	}

	name, unconfirmed := claimName(donor, b.Scheme)
	if unconfirmed && len(rows) > 0 && b.couldClaimFor(&donor.Person) {
		b.Unconfirmed = append(b.Unconfirmed, name)
	}
	for _, period := range slices.Sorted(maps.Keys(rows)) {
		slices.SortStableFunc(rows[period], func(a, b donors.DonatedGift) int { return cmp.Compare(a.Date, b.Date) })
		b.addRow(donor, &donorTotal{donor.Person, name.ClaimName, declared, rows[period]}, name.Doubtful)
	}
}

// couldClaimFor reports whether the scheme would accept a donor once their name is confirmed.
func (b *claimBuilder) couldClaimFor(p *vault.Person) bool {
	return b.Scheme.Rules != hmrcRules || couldFitHMRC(p)
}

// giftFault returns why a gift cannot be claimed, or "".
func (b *claimBuilder) giftFault(donor *donors.Group, declarations []donors.Declaration, g *donors.Record, gift *donors.DonatedGift) string {
	if fault := b.moneyFault(g, gift); fault != "" {
		return fault
	}
	if g.Uncleared { // a cheque is a donation only once it is honoured
		return "with a gift that has not cleared"
	}
	if donor.Unclear {
		return "who could be one of several with this name: add the address"
	}
	if fault := b.declarationFault(declarations, gift.Date); fault != "" {
		return fault
	}

	_, periodEnd := b.year.Around(gift.Date)
	if b.Scheme.Rules == hmrcRules && periodEnd.AddMonths(12*hmrcYears) < b.today {
		return "with a gift whose time limit has passed"
	}
	b.Total.Asset = gift.Asset
	return ""
}

// moneyFault returns why a gift does not qualify, whoever gave it, or "".
func (b *claimBuilder) moneyFault(g *donors.Record, gift *donors.DonatedGift) string {
	switch {
	case gift.InKind:
		return "with a gift in kind"
	case !strings.EqualFold(gift.Asset.Name(), b.Scheme.Currency) || (b.Total.Asset != "" && gift.Asset != b.Total.Asset):
		return "with a gift that is not in " + b.Scheme.Currency
	case !g.Received || gift.Date > b.today:
		return "with a gift that this entry does not show as received"
	case g.NotClaimable != "":
		return "with a gift marked as not claimable: " + g.NotClaimable
	}
	return ""
}

// declarationFault returns why a donor's declarations do not cover a day, or "".
func (b *claimBuilder) declarationFault(declarations []donors.Declaration, day book.Date) string {
	years := 0
	if b.Scheme.Rules == hmrcRules {
		years = hmrcYears
	}

	switch {
	case !slices.ContainsFunc(declarations, func(d donors.Declaration) bool { return d.Made <= b.today }):
		return "without a declaration"
	case !slices.ContainsFunc(declarations, func(d donors.Declaration) bool { return d.Made <= b.today && d.Covers(day, years) }):
		return "whose declaration does not cover the date"
	}
	return ""
}

// addRow adds a row, or omits its gifts if the donor's details do not meet the scheme's rules.
func (b *claimBuilder) addRow(donor *donors.Group, c *donorTotal, doubtful bool) {
	s, total := b.Scheme, donors.Total(c.gifts)[0]
	fields, reason := c.fields(s), ""
	if s.Rules == hmrcRules {
		reason = fitForHMRC(&c.person, fields)
	}
	for _, need := range s.Needs {
		if fields[need] == "" {
			reason = cmp.Or(reason, "without "+cmp.Or(fieldWords[need], need))
		}
	}
	if doubtful {
		reason = cmp.Or(reason, "whose name or house is unclear: confirm it")
	}
	if least, err := total.Asset.Units(s.Least); err == nil && total.Units < least {
		reason = fmt.Sprintf("with less than %s %s", s.Least, s.Currency)
	}
	if reason != "" {
		b.omit(donor, reason, c.gifts...)
		b.Total = books.BalanceOf(total.Asset, b.Total.Units)
		return
	}
	for _, gift := range c.gifts {
		b.amounts[giftKey{gift.Ref, gift.Asset}] = gift.KeptUnits()
	}
	if text := respelling(c.name, fields); s.Rules == hmrcRules && text != "" && !slices.Contains(b.respelt, text) {
		b.respelt = append(b.respelt, text)
	}
	var row []string
	for _, column := range s.Columns {
		row = append(row, fields[column[1]])
	}
	b.Rows, b.Total = append(b.Rows, row), books.BalanceOf(total.Asset, b.Total.Units+total.Units)
	b.Earliest = min(c.gifts[0].Date, cmp.Or(b.Earliest, c.gifts[0].Date))
}

// Warnings returns what a user who takes only the rows must be told.
func (c *Claim) Warnings() (all []string) {
	for _, text := range c.LeftOut {
		all = append(all, "left out: "+text)
	}
	if c.tooLong() {
		all = append(all, tooManyRows)
	}
	return append(all, c.Cautions...)
}

// Page returns the claim as a printable page.
func (c *Claim) Page() *paper.Page { return c.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (c *Claim) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Title: c.Scheme.Name + " claim", About: [][2]string{{"book", c.Title}, {"period", c.Days.In(w)}}, Rows: c.Rows}
	p.About = append(p.About, books.OrganisationFacts(c.BookName)...)
	if c.Total.Asset != "" {
		p.About = append(p.About, [2]string{"in all", w.Amount(c.Total.Balance) + " " + c.Total.Asset.Name()})
	}
	if c.Earliest != 0 {
		p.About = append(p.About, [2]string{"earliest", w.Day(c.Earliest)})
	}
	if c.tooLong() {
		p.About = append(p.About, [2]string{"warning", tooManyRows})
	}
	for _, text := range c.Cautions {
		p.About = append(p.About, [2]string{"to check", text})
	}
	for _, text := range c.LeftOut {
		p.About = append(p.About, [2]string{"left out", text})
	}
	for _, column := range c.Scheme.Columns {
		p.Heads = append(p.Heads, paper.Head{Name: column[0], Amount: column[1] == "amount", Spare: column[1] == ""})
	}
	if len(c.Omitted) > 0 {
		p.Annex = c.OmittedPage(w)
		p.Annex.About = nil // the claim names the organisation
	}
	return p
}

// Page returns the claim as a printable page that also lists the recorded claims.
func (c *ClaimDraft) Page() *paper.Page { return c.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (c *ClaimDraft) PageIn(w paper.Words) *paper.Page {
	p := c.Claim.PageIn(w)
	for _, r := range c.Recorded {
		text := fmt.Sprintf("%s %s, recorded on %s", w.Amount(r.Total.Balance), r.Total.Asset.Name(), w.Day(r.Date))
		if r.Overclaimed.Units > 0 {
			text += "; it took back gifts of " + w.Amount(r.Overclaimed.Balance)
			if c.Scheme.Rules == hmrcRules {
				text += ", on which the tax is " + w.Amount(r.Overclaimed.Asset.Text(giftAidOn(r.Overclaimed.Units)))
			}
		}
		p.About = append(p.About, [2]string{fmt.Sprint("claim ", r.Number), text})
	}
	return p
}

// OmittedPage returns the gifts that the claim leaves out, with the reasons.
func (c *Claim) OmittedPage(w paper.Words) *paper.Page {
	p := &paper.Page{Title: "Left out", About: books.OrganisationFacts(c.BookName), Heads: paper.Heads("date,reference,name,#amount,asset,why")}
	for _, o := range c.Omitted {
		p.Rows = append(p.Rows, []string{w.Date(o.Date), o.Ref, o.Donor, w.Amount(o.Kept), o.Asset.Name(), o.Reason})
	}
	return p
}
