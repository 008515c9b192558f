package registry

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/cards"
	"pyvnode/node/ballots/roll"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/vault"
)

// Files in the directory of cards.
const (
	cardsFile  = "cards.csv"
	sheetsFile = "sheets-%03d.html"
	perFile    = 500 // sheets; more are too much for browsers
	maxCards   = 1 << 30
)

// cardFiles returns the names of all files that there may be in such a directory.
func cardFiles() []string {
	names := []string{cardsFile}
	for i := range roll.MaxRows / perFile {
		names = append(names, fmt.Sprintf(sheetsFile, i+1))
	}
	return names
}

// EnterRoll is a list of voters that is to be entered.
type EnterRoll struct {
	Ballot string
	// Read says how the list is read. Desks are those of the ballot.
	Read roll.Options
	// Cards is the directory for cards and letters. It may be missing, and only its owner may be able
	// to read it. Without one nobody can get a card.
	Cards  string
	DryRun bool
	Shown  int // rows that a dry run shows as they were understood; 0 means 10
	// BesideOthers enters the list although people are on the roll who are not in the vault: nobody
	// can tell whether they stand on the list too.
	BesideOthers bool
	// Agreed is the yes to all that waits for one: [Entered.Agree] of a dry run with the same questions.
	Agreed string
}

// Entered says what became of a list of voters, or would.
type Entered struct {
	Status   string             `json:"status"` // "checked": nothing was written; "begun": not all of it; "entered"
	Ballot   ballots.BallotName `json:"ballot"`
	Rows     int                `json:"rows"`
	New      int                `json:"new"`  // voters who were not registered before
	Held     int                `json:"held"` // those who were
	Places   []Placed           `json:"places"`
	Proxies  int                `json:"proxies,omitempty"` // voters of the list for whom another one votes
	Wrong    int                `json:"wrong"`
	Doubtful int                `json:"doubtful"`
	Asked    int                `json:"asked,omitempty"` // doubtful places that wait for a yes
	Agree    string             `json:"agree,omitempty"` // the yes to them, of a dry run: who has not seen them cannot give it
	Findings []roll.Finding     `json:"findings"`        // they quote the list only in a dry run
	Columns  []roll.Column      `json:"columns"`
	Encoding string             `json:"encoding"`
	Preview  []Previewed        `json:"preview,omitempty"` // the first rows, of a dry run
	Cards    string             `json:"cards,omitempty"`   // the file of cards
	Sheets   []string           `json:"sheets,omitempty"`  // to be printed
	Missing  int                `json:"missing,omitempty"` // voters of the list whose cards are not in that file
	Last     *records.Place     `json:"last,omitempty"`    // of the registrations; all are confirmed with it
	Open     bool               `json:"open,omitempty"`    // the ballot is open already
	Early    string             `json:"early,omitempty"`   // why it is too early to print cards, in words
}

// Placed says how many voters vote in one way.
type Placed struct {
	By     string          `json:"by"` // "card", "own key", or what the desk is called
	Voters election.Amount `json:"voters"`
}

// Previewed is a row as it was understood.
type Previewed struct {
	Line   int          `json:"line"`
	Person vault.Person `json:"person"`
	Weight int64        `json:"weight"`
	By     string       `json:"by"`
	Holder string       `json:"holder,omitempty"` // name of who votes for the voter
	Held   bool         `json:"held,omitempty"`   // is registered already
}

// ownKey is by what somebody votes who made a card at home.
const ownKey = "own key"

// entering is a list on its way into the vault, onto cards and into the ledger.
type entering struct {
	*Registry
	ask    EnterRoll
	ballot *ballots.BallotStatus
	about  *cards.About
	p      problem.Progress
	desks  map[string]ledger.Origin // by label

	voters map[string]*ballots.Voter // active ones, by commitment
	gone   map[string]bool           // commitments of those who were taken off the roll
	ids    map[string]bool           // voter IDs that were ever used
	vault  map[string]*vault.Entry   // for this ballot, by commitment

	asked []roll.Finding             // what waits for a yes
	kept  map[roll.FindingReason]int // findings about voters who stay as they are, see askToKeep
	rows  []enteringRow
	cards []cards.Voter // all that stand in the file of cards
	out   *Entered
}

// enteringRow is a row, and who it is.
type enteringRow struct {
	*roll.Row
	voter   *ballots.Voter // nil if he is not registered yet
	as      string         // commitment of the entry under which he is registered
	changed bool           // which has other particulars
	card    *cards.Voter   // of a new voter
	entry   *vault.Entry
}

// EnterRoll reads a list of voters and registers them. Every row is checked before anything is
// written; if one is wrong the answer lists it, beside a [*problem.RefusedError]. People go into the vault,
// cards into a file, and only when both are durable the registrations into the ledger. What was
// interrupted, at whatever moment, is done again with the same list: it goes on, and registers nobody
// twice.
func (r *Registry) EnterRoll(ctx context.Context, in io.Reader, ask EnterRoll, p problem.Progress) (*Entered, error) {
	e := &entering{Registry: r, ask: ask, p: p}
	if err := e.readBallot(ctx); err != nil {
		return nil, err
	}
	if err := e.read(in); err != nil {
		return nil, err
	}
	if e.out.Wrong > 0 {
		return e.out, problem.Refuse(problem.ClassBad, "bad-roll", "correct the list, and run this again", "%s of the list cannot be taken, so nothing was written",
			problem.Plural(e.out.Wrong, "thing", "things"))
	}
	if err := e.mayEnter(); err != nil {
		return e.out, err
	}
	if ask.DryRun {
		return e.out, nil
	}
	if e.out.Asked > 0 && ask.Agreed != e.agreement() {
		return e.out, problem.Refuse(problem.ClassUsage, "not-agreed", "review the questions first, then agree",
			"%s your agreement, so nothing was written", problem.Plural(e.out.Asked, "question about the list needs", "questions about the list need")).Try(problem.GiveOption, "dry-run")
	}
	if r.Vault == nil {
		return e.out, vault.ErrNoVault
	}
	if ask.Cards == "" {
		return e.out, e.enter(ctx)
	}
	return e.out, withCards(ask.Cards, func() error { return e.enter(ctx) })
}

// withCards does something with a directory of cards. Two at once would take each other's cards away.
func withCards(dir string, do func() error) error {
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	unlock, err := durable.LockDir(dir, false)
	if errors.Is(err, durable.ErrLocked) {
		err = problem.Refuse(problem.ClassFailure, "locked", "wait until it has ended, and run this again", "another list is being entered with the same directory of cards, %s", dir)
	}
	if err != nil {
		return err
	}
	if err = durable.RemoveUnfinished(dir, cardFiles()...); err == nil {
		err = do()
	}
	return errors.Join(err, unlock())
}

// readBallot finds out how far the ballot is, and who is registered.
func (e *entering) readBallot(ctx context.Context) (err error) {
	if e.ballot, err = e.Elections.Status(ctx, ballots.BallotQuestion{Ballot: e.ask.Ballot}, e.p); err != nil {
		return err
	}
	if !slices.Contains(e.ballot.Roles, "registrar") {
		return problem.Refuse(problem.ClassDenied, "not-registrar", "do it on the registrar's node", "only the ballot's registrar, %v, can register voters", e.ballot.Registrar)
	}
	e.about = e.Registry.about(e.ballot)
	e.desks = map[string]ledger.Origin{}
	if e.ballot.Definition.Voters != string(election.ByCard) {
		for _, d := range e.ballot.Desks {
			label := e.label(d.Origin)
			if _, twice := e.desks[label]; twice {
				return problem.Refuse(problem.ClassUsage, "bad-name", "rename one of them", "two desks of the ballot are called %q", label).Try(problem.GiveOption, "name")
			}
			e.desks[label] = d.Origin
		}
	}
	entries, err := e.byCommitment()
	if err != nil {
		return err
	}
	e.vault = map[string]*vault.Entry{}
	if err := e.registered(ctx); err != nil {
		return err
	}
	for commit, entry := range entries {
		if entry.Ballot == e.ballot.First().String() || e.voters[commit] != nil {
			e.vault[commit] = entry
		}
	}
	return nil
}

// registered finds out who is registered now.
func (e *entering) registered(ctx context.Context) error {
	e.voters, e.gone, e.ids = map[string]*ballots.Voter{}, map[string]bool{}, map[string]bool{}
	return e.Elections.Voters(ctx, ballots.VotersQuestion{Ballot: e.ballot.ID.String()}, e.p, func(v *ballots.Voter) error {
		one := *v
		if e.ids[v.VoterID] = true; v.Class == election.OffRoll {
			e.gone[v.Commit] = true
		} else {
			e.voters[v.Commit] = &one
		}
		return nil
	})
}

// read reads the list, and looks for each row who it is.
func (e *entering) read(in io.Reader) error {
	o := e.ask.Read
	o.Desks = nil
	for label := range e.desks {
		o.Desks = append(o.Desks, label)
	}
	slices.Sort(o.Desks)
	if o.Otherwise == "" {
		o.Otherwise = e.defaultDesk(o.Desks)
	} else if desk, err := e.ballot.DeskOf(o.Otherwise); err == nil { // "this" or a peer ID, as wherever a desk is named
		o.Otherwise = e.label(desk)
	}
	o.Proxies = e.ballot.Definition.Proxies
	if o.Weighing = roll.ByHeadOnly; e.about.Weights {
		o.Weighing = roll.ByWeight
	}
	list, err := roll.Read(in, o)
	var bad *roll.FileError
	if errors.As(err, &bad) {
		return problem.Refuse(problem.ClassBad, "bad-roll", bad.Hint, "the list cannot be read: %s", bad.Message)
	}
	if err != nil {
		return err
	}
	e.out = &Entered{Status: "checked", Ballot: e.ballot.BallotName, Rows: list.Read, Places: []Placed{}, Columns: list.Columns, Encoding: list.Encoding, Open: e.ballot.Opened != nil, Early: e.ballot.KeyDoubt()}
	e.out.Findings, e.out.Wrong, e.out.Doubtful, e.out.Asked = append([]roll.Finding{}, list.Findings...), list.Wrong, list.Doubtful, list.Asked
	e.rows = make([]enteringRow, len(list.Rows))
	for i := range list.Rows {
		e.rows[i].Row = &list.Rows[i]
	}
	e.recognise()
	slices.SortStableFunc(e.out.Findings, func(a, b roll.Finding) int { return a.Line - b.Line })
	for i := range e.rows {
		if row := &e.rows[i]; row.voter != nil {
			e.out.Held++
		} else {
			e.out.New++
			e.fillDesk(row)
		}
		if e.rows[i].Holder > 0 {
			e.out.Proxies++
		}
	}
	e.asked = slices.DeleteFunc(slices.Clone(e.out.Findings), func(f roll.Finding) bool { return !f.Asks })
	if e.ask.DryRun {
		e.preview(list)
		if e.out.Asked > 0 {
			e.out.Agree = e.agreement()
		}
		return nil
	}
	for i, f := range e.out.Findings { // what a run prints may end in a log or a mail
		e.out.Findings[i] = f.Unquoted()
	}
	return nil
}

// agreement returns the word that agrees to all that is asked. It fits these questions alone, so a changed list asks again.
func (e *entering) agreement() string {
	sum := sha256.New()
	for _, f := range e.asked {
		fmt.Fprintf(sum, "%q %d %d\n", f.String(), f.Lines, f.Rows)
	}
	return hex.EncodeToString(sum.Sum(nil)[:4])
}

// defaultDesk is where voters vote if the list does not say so, and there is only one way.
func (e *entering) defaultDesk(desks []string) string {
	switch {
	case len(desks) == 0:
		return roll.Card
	case len(desks) == 1 && e.ballot.Definition.Voters == string(election.ByDesk):
		return desks[0]
	}
	return ""
}

// voteWay says in a word how somebody will vote.
func voteWay(row *roll.Row) string {
	switch {
	case row.Desk != "":
		return row.Desk
	case row.Key != election.CardKey{}:
		return ownKey
	}
	return byCard
}

func (e *entering) fillDesk(row *enteringRow) {
	at := slices.IndexFunc(e.out.Places, func(p Placed) bool { return p.By == voteWay(row.Row) })
	if at < 0 {
		at = len(e.out.Places)
		e.out.Places = append(e.out.Places, Placed{By: voteWay(row.Row)})
	}
	e.out.Places[at].Voters.Add(election.Amount{Number: 1, Weight: row.Weight})
}

// mayEnter refuses new voters if it is too late for them, before anything is written.
func (e *entering) mayEnter() error {
	strangers := 0
	for commit := range e.voters {
		if e.vault[commit] == nil {
			strangers++
		}
	}
	needs := 0
	for _, p := range e.out.Places {
		if p.By == byCard {
			needs = int(p.Voters.Number)
		}
	}
	switch {
	case e.out.New == 0:
	case e.ballot.Closing != nil:
		return problem.Refuse(problem.ClassFailure, "closing", "", "the end of the ballot was announced: nobody can be registered any more")
	case e.ballot.Opened != nil && !e.ballot.Definition.Late:
		first := slices.IndexFunc(e.rows, func(r enteringRow) bool { return r.voter == nil })
		return problem.Refuse(problem.ClassFailure, "late", "leave them out of the list; if one is on the roll by another name or birth date, write it as before",
			"the ballot is open and takes no late registrations, and the list has %s not on the roll, the first in line %d",
			problem.Plural(e.out.New, "voter who is", "voters who are"), e.rows[first].Line)
	case strangers > 0 && !e.ask.BesideOthers && (e.Vault != nil || !e.ask.DryRun):
		return problem.Refuse(problem.ClassFailure, "unknown-voters", "open the vault from which they were registered. If they are surely not on this list, enter it beside them",
			"%s on the roll and not in the vault, so nobody can tell whether the list would register them twice", problem.Plural(strangers, "voter is", "voters are")).Try(problem.GiveOption, "beside-others")
	case needs > 0 && e.ask.Cards == "" && !e.ask.DryRun:
		return problem.Refuse(problem.ClassUsage, "no-cards", "name a directory that only you can read, and run it again with the same one if it is interrupted",
			"%s a card, but no directory for the cards was given", problem.Plural(needs, "voter gets", "voters get"))
	}
	return nil
}

// preview shows how the first rows are understood, also those of a list that cannot be taken.
func (e *entering) preview(list *roll.Roll) {
	for i := range list.Seen[:min(cmp.Or(e.ask.Shown, 10), len(list.Seen))] {
		row := &list.Seen[i]
		shown := Previewed{Line: row.Line, Person: row.Person, Weight: row.Weight, By: voteWay(row), Held: i < len(e.rows) && e.rows[i].voter != nil}
		if row.Holder > 0 {
			shown.Holder = list.Seen[row.Holder-1].Person.Name
		}
		e.out.Preview = append(e.out.Preview, shown)
	}
}

// enter writes what was checked.
func (e *entering) enter(ctx context.Context) error {
	e.out.Status = "begun"
	if err := e.enterPeople(ctx); err != nil {
		return err
	}
	if err := e.makeCards(ctx); err != nil {
		return err
	}
	if err := e.register(ctx); err != nil {
		return err
	}
	if err := e.registered(ctx); err != nil {
		return err
	}
	for i := range e.rows {
		row := &e.rows[i]
		if v := e.voters[e.commitmentOf(row)]; v == nil || row.voter == nil && !isRegisteredAs(v, row.card, e.about) {
			return problem.Refuse(problem.ClassFailure, "changed", "run it again", "the roll was changed by somebody else meanwhile: voter %s is not registered as the cards say", row.voterID())
		}
	}
	e.out.Status = "entered"
	return e.writeSheets(ctx)
}

// commitmentOf returns the commitment under which somebody is registered, or will be.
func (e *entering) commitmentOf(row *enteringRow) string {
	if row.as == "" {
		row.as = row.entry.Commitment(e.Vault.Network()).String()
	}
	return row.as
}

// enterPeople puts those into the vault who are not in there.
func (e *entering) enterPeople(ctx context.Context) error {
	e.p.Tell(problem.Work{What: "putting people into the vault", Unit: "people", Total: uint64(len(e.rows))})
	people := make([]vault.Person, 0, len(e.rows))
	for i := range e.rows {
		if !e.rows[i].changed {
			people = append(people, e.rows[i].Person)
		}
	}
	entered, err := e.Vault.Enter(ctx, e.ballot.First().String(), people...)
	if err != nil {
		return err
	}
	free := map[vault.Person][]*vault.Entry{} // of people who are alike each gets another one
	for i := range entered {
		one := &entered[i]
		commit := one.Commitment(e.Vault.Network()).String()
		e.vault[commit] = &one.Entry
		if e.voters[commit] == nil {
			free[one.Person] = append(free[one.Person], &one.Entry)
		}
	}
	for i := range e.rows {
		row := &e.rows[i]
		if row.voter != nil {
			row.entry = e.vault[row.as]
			continue
		}
		left := free[row.Person]
		if len(left) == 0 {
			return problem.Refuse(problem.ClassFailure, "changed", "run it again", "the roll was changed by somebody else meanwhile")
		}
		row.entry, free[row.Person] = left[0], left[1:]
	}
	return nil
}

// isRegisteredAs reports whether a voter is registered as a card or letter says.
func isRegisteredAs(v *ballots.Voter, card *cards.Voter, about *cards.About) bool {
	if v.VoterID != card.VoterID {
		return false
	}
	switch {
	case v.Desk != nil:
		return card.Desk != ""
	case card.Code.IsZero():
		return card.Key == *v.Card
	}
	return about.CardKey(card) == *v.Card
}

// makeCards gives each new voter a voter ID and perhaps a card, and writes all that down before
// anybody is registered. What an earlier run wrote down is kept: whoever it has registered has those.
func (e *entering) makeCards(ctx context.Context) error {
	file, err := e.readCards()
	if err != nil {
		return err
	}
	held := heldCards(file)
	all := make([]cards.Voter, 0, len(e.rows))
	for i := range e.rows {
		row := &e.rows[i]
		h, written := held[row.entry.ID]
		delete(held, row.entry.ID)
		if row.voter != nil {
			h.Language = cmp.Or(row.Language, h.Language)
			if card, ok := e.cardOf(row.voter, h, row.entry); written && ok {
				all = append(all, card)
			} else if row.voter.Card != nil && row.Key == (election.CardKey{}) {
				e.out.Missing++
			}
			continue
		}
		if !written || e.ids[h.VoterID] { // whoever comes onto the roll again is another voter
			h = cards.Held{Ballot: e.ballot.ID, VoterID: uuid.NewString(), Code: election.NewCode()}
		}
		row.card = &cards.Voter{Person: row.Person, Language: cmp.Or(row.Language, h.Language), Entry: row.entry.ID, Ballot: h.Ballot, VoterID: h.VoterID, Weight: row.Weight, Key: row.Key, Desk: row.Desk}
		if row.Person.Voter != "" {
			row.card.VoterID = row.Person.Voter
		}
		if voteWay(row.Row) == byCard {
			if row.card.Code = h.Code; h.Code.IsZero() {
				row.card.Code = election.NewCode()
			}
		}
		all = append(all, *row.card)
	}
	all = append(all, e.othersIn(file, held)...) // who are not on this list
	if err := e.sayProxies(ctx, e.ballot, all, e.holders(), e.p); err != nil {
		return err
	}
	if err := e.writeCards(all); err != nil {
		return err
	}
	e.releaseCopies(all)
	return nil
}

// releaseCopies frees the copies of the voters' details that registration does not need. A large
// list would otherwise be in memory four times.
func (e *entering) releaseCopies(all []cards.Voter) {
	byEntry := make(map[uuid.UUID]*cards.Voter, len(all))
	for i := range all {
		byEntry[all[i].Entry] = &all[i]
	}
	for i := range e.rows {
		row := &e.rows[i]
		row.as = e.commitmentOf(row)
		row.card, row.entry = byEntry[row.entry.ID], nil
	}
	e.vault = nil
}

// holders returns who votes for those who are not registered yet, by voter ID.
func (e *entering) holders() map[string]string {
	all := map[string]string{}
	for i := range e.rows {
		if row := &e.rows[i]; row.voter == nil && row.Holder > 0 {
			all[row.card.VoterID] = e.rows[row.Holder-1].voterID()
		}
	}
	return all
}

// voterID returns the voter ID under which somebody is registered, or will be.
func (row *enteringRow) voterID() string {
	if row.voter != nil {
		return row.voter.VoterID
	}
	return row.card.VoterID
}

// heldCards returns what a file of cards has, by the entries in the vault.
func heldCards(file []cards.Held) map[uuid.UUID]cards.Held {
	held := make(map[uuid.UUID]cards.Held, len(file))
	for _, h := range file {
		held[h.Entry] = h
	}
	return held
}

// othersIn returns the cards and letters of a file that are left and still hold, in its order.
func (e *entering) othersIn(file []cards.Held, left map[uuid.UUID]cards.Held) (all []cards.Voter) {
	commits := make(map[uuid.UUID]string, len(e.vault))
	for commit, entry := range e.vault {
		commits[entry.ID] = commit
	}
	for _, h := range file {
		commit := commits[h.Entry]
		if _, ok := left[h.Entry]; !ok || e.voters[commit] == nil {
			continue
		}
		if card, ok := e.cardOf(e.voters[commit], h, e.vault[commit]); ok {
			all = append(all, card)
		}
	}
	return all
}

// readCards returns what the file of cards has; nothing if there is none.
func (e *entering) readCards() ([]cards.Held, error) {
	path := filepath.Join(e.ask.Cards, cardsFile)
	if e.ask.Cards == "" {
		return nil, nil
	}
	raw, err := durable.ReadFile(path, maxCards)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	all, err := cards.Read(raw)
	if err != nil {
		return nil, problem.Refuse(problem.ClassBad, "bad-cards", "put it back as it was. If that is not possible, move it away: those who are registered need other cards then", "%s: %v", path, err)
	}
	for _, h := range all {
		if h.Ballot != e.ballot.ID && !slices.Contains(e.ballot.Amends, h.Ballot) {
			return nil, problem.Refuse(problem.ClassUsage, "other-cards", "name another directory", "%s has the cards of another ballot, %s", path, h.Ballot.String()[:records.ShortBallot])
		}
	}
	return all, nil
}

// writeCards writes the file of cards.
func (e *entering) writeCards(all []cards.Voter) error {
	if e.ask.Cards == "" || len(all) == 0 {
		return nil
	}
	path := filepath.Join(e.ask.Cards, cardsFile)
	slices.SortStableFunc(all, func(a, b cards.Voter) int { return strings.Compare(a.Desk, b.Desk) }) // cards first, then desk by desk
	var out bytes.Buffer
	if err := cards.Write(&out, e.about, all); err != nil {
		return err
	}
	e.cards, e.out.Cards = all, path
	return durable.WriteFile(path, out.Bytes(), 0o600)
}

// cardOf returns the card or letter of somebody who is registered, if he is as the file says.
func (e *entering) cardOf(v *ballots.Voter, h cards.Held, entry *vault.Entry) (cards.Voter, bool) {
	card := cards.Voter{Person: entry.Person, Language: h.Language, Entry: entry.ID, Ballot: h.Ballot, VoterID: h.VoterID, Weight: v.Weight, Code: h.Code}
	if v.Desk != nil {
		card.Desk = e.label(*v.Desk)
	} else if h.Code.IsZero() {
		card.Key = *v.Card
	}
	return card, isRegisteredAs(v, &card, e.about)
}

// register registers those who are not.
func (e *entering) register(ctx context.Context) error {
	var voters []ballots.Registering
	for i := range e.rows {
		row := &e.rows[i]
		if row.voter != nil {
			continue
		}
		in := ballots.Registering{VoterID: row.card.VoterID, Weight: row.Weight, Commit: e.commitmentOf(row)}
		switch {
		case row.Desk != "":
			in.Desk = e.desks[row.Desk].String()
		case row.Key != election.CardKey{}:
			in.Card = row.Key.String()
		default:
			in.Card = e.about.CardKey(row.card).String()
		}
		if row.Holder > 0 {
			in.Proxy = e.rows[row.Holder-1].voterID()
		}
		voters = append(voters, in)
	}
	last, err := e.enroll(ctx, voters)
	e.out.Last = last
	return err
}

// enroll registers voters, a part of them after the other. It returns the last entry that was written; nil if there is none.
func (e *entering) enroll(ctx context.Context, voters []ballots.Registering) (last *records.Place, err error) {
	ballots.SortRegistrations(voters)
	done := 0
	for some := range slices.Chunk(voters, ballots.MaxEnrolled) {
		enrolled, err := e.Elections.Enroll(ctx, ballots.Enrolling{Ballot: e.ballot.ID.String(), Voters: some}, func(w problem.Work) {
			if w.What == ballots.RegisteringVoters {
				w.Done, w.Total = w.Done+uint64(done), uint64(len(voters))
				e.p.Tell(w)
			}
		})
		if err != nil {
			return last, err
		}
		done += len(some)
		last = cmp.Or(enrolled.Last, last)
	}
	return last, nil
}

// writeSheets writes what is printed. Codes on them are in the file of cards, so these files can be
// made again.
func (e *entering) writeSheets(ctx context.Context) error {
	old, err := durable.Glob(e.ask.Cards, "sheets-*.html")
	if err != nil || len(e.cards) == 0 {
		return err
	}
	for _, path := range old {
		if err := os.Remove(path); err != nil {
			return err
		}
	}
	parts := slices.Collect(slices.Chunk(e.cards, perFile))
	var (
		all    sync.WaitGroup
		mu     sync.Mutex
		done   int
		failed error
		turn   = make(chan struct{}, runtime.GOMAXPROCS(0))
	)
	for i, part := range parts {
		path := filepath.Join(e.ask.Cards, fmt.Sprintf(sheetsFile, i+1))
		e.out.Sheets = append(e.out.Sheets, path)
		all.Go(func() {
			turn <- struct{}{}
			defer func() { <-turn }()
			err := context.Cause(ctx)
			if err == nil {
				err = writeSheet(path, e.about, part)
			}
			mu.Lock()
			defer mu.Unlock()
			done += len(part)
			failed = errors.Join(failed, err)
			e.p.Tell(problem.Work{What: "making sheets", Unit: "sheets", Done: uint64(done), Total: uint64(len(e.cards))})
		})
	}
	all.Wait()
	return failed
}

func writeSheet(path string, about *cards.About, voters []cards.Voter) error {
	var out bytes.Buffer
	if err := cards.Sheets(&out, about, voters); err != nil {
		return err
	}
	return durable.WriteFile(path, out.Bytes(), 0o600)
}
