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
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
)

// Files in the directory of cards.
const (
	cardsFile  = "cards.csv"
	sheetsFile = "sheets-%03d.html"
	perFile    = 500 // sheets per file; browsers struggle with more
	maxCards   = 1 << 30
)

// cardFiles returns every file name that a cards directory can contain.
func cardFiles() []string {
	names := []string{cardsFile}
	for i := range roll.MaxRows / perFile {
		names = append(names, fmt.Sprintf(sheetsFile, i+1))
	}
	return names
}

// EnterRoll holds the options for importing a voter list.
type EnterRoll struct {
	Ballot string
	// Read configures the parser. Its Desks are taken from the ballot.
	Read roll.Options
	// Cards is the directory for cards and letters. It is created if missing, and should be
	// readable only by its owner. It is required if any voter gets a card.
	Cards  string
	DryRun bool
	Shown  int // the number of rows that a dry run previews; 0 means 10
	// BesideOthers allows the import although some registered voters are not in the vault, and so
	// cannot be checked against the list for duplicates.
	BesideOthers bool
	// Agreed confirms all findings that need confirmation. It is the [Entered.Agree] of a dry run
	// with the same findings.
	Agreed string
	// KeepMembers also adds the file's people to the member list, for later ballots, unless they are
	// on it. It never changes a member.
	KeepMembers bool
	// StoreCodes keeps the codes in the vault, for [Registry.Reprint]. It is used instead of Cards.
	StoreCodes bool
	// Readmit names voters who were removed from the ballot and are to be added again, each by their
	// name, number or former voter ID. Other removed voters are left out.
	Readmit []string

	readmitAll bool // for [Registry.AddMember], which registers only the member that its user chose
	// trustContact recognises a voter by their name and contact details alone. An import refuses such
	// a row, but [Registry.AddMember] would only ask, and then give the voter a second card.
	trustContact bool
}

// Entered is the outcome of importing a voter list, or of a dry run.
type Entered struct {
	Status   string             `json:"status"` // "checked" (nothing written), "begun" (partly written) or "entered"
	Ballot   ballots.BallotName `json:"ballot"`
	Rows     int                `json:"rows"`
	New      int                `json:"new"`  // voters who were not registered before
	Held     int                `json:"held"` // voters who were already registered
	Places   []Placed           `json:"places"`
	Proxies  int                `json:"proxies,omitempty"`  // listed voters who are represented by a proxy
	Lapsed   int                `json:"lapsed,omitempty"`   // people who seem to have died, left or lapsed
	Unlisted int                `json:"unlisted,omitempty"` // voters who were registered from the member list, and are no longer on it
	Wrong    int                `json:"wrong"`
	Doubtful int                `json:"doubtful"`
	Asked    int                `json:"asked,omitempty"` // doubtful findings that need confirmation
	// Agree is the token that confirms those findings. Only a dry run, which shows them, returns
	// it.
	Agree string `json:"agree,omitempty"`
	// Findings quote the list only in a dry run.
	Findings []roll.Finding `json:"findings"`
	Columns  []roll.Column  `json:"columns"`
	Encoding string         `json:"encoding"`
	Preview  []Previewed    `json:"preview,omitempty"` // the first rows, in a dry run
	Cards    string         `json:"cards,omitempty"`   // path of the cards file
	Sheets   []string       `json:"sheets,omitempty"`  // paths of the files to print
	// Missing counts the voters of the list whose cards are not in the cards file.
	Missing int `json:"missing,omitempty"`
	// Last is the last registration. Confirming it confirms all of them.
	Last     *records.Place `json:"last,omitempty"`
	Open     bool           `json:"open,omitempty"`  // the ballot is open already
	Early    string         `json:"early,omitempty"` // why it is too early to print cards
	Warnings []string       `json:"warnings,omitempty"`
	// Removed names the people who are left out, because they were removed from the ballot.
	Removed []string `json:"removed,omitempty"`

	leavers      []Leaver       // see Leavers
	memberDoubts []roll.Finding // see MemberDoubts
}

// Placed counts the voters who use one voting method.
type Placed struct {
	By     string          `json:"by"` // "card", "own key" or a desk's name
	Voters election.Amount `json:"voters"`
}

// Previewed is a parsed row.
type Previewed struct {
	Line   int          `json:"line"`
	Person vault.Person `json:"person"`
	Weight int64        `json:"weight"`
	By     string       `json:"by"`
	Holder string       `json:"holder,omitempty"` // name of the proxy holder
	Held   bool         `json:"held,omitempty"`   // already registered
}

// ownKey is the voting method of voters who generated their own card.
const ownKey = "own key"

// importer holds the state of importing a list into the vault, the cards file and the ledger.
type importer struct {
	*Registry
	ask    EnterRoll
	ballot *ballots.BallotStatus
	about  *cards.About
	p      problem.Progress
	desks  map[string]ledger.Origin // by label

	// voters holds the active voters by commitment.
	voters map[string]*ballots.Voter
	gone   map[string]*ballots.Voter // the last registrations of removed voters, by commitment
	ids    map[string]bool           // voter IDs that were ever used
	// vault holds this ballot's vault entries by commitment.
	vault map[string]*vault.Entry

	asked   []roll.Finding             // findings that need confirmation
	kept    map[roll.FindingReason]int // index of each finding about unchanged voters; see askToKeep
	list    *roll.Roll
	members []uuid.UUID // the member of each row, if the rows are on the member list
	rows    []importRow
	cards   []cards.Voter // the content of the cards file
	out     *Entered
}

// importRow pairs a row with the voter it describes.
type importRow struct {
	*roll.Row
	voter *ballots.Voter // nil if not registered yet
	as    string         // commitment of the vault entry under which the voter is registered
	// changed is set if the details in the voter's vault entry differ from the row.
	changed bool
	// removed is the person's last registration, if they were taken off this ballot's roll.
	removed    *ballots.Voter
	readmitted bool // the request asks to add them again
	// card is the card of a new voter.
	card *cards.Voter
	// key is the public key of the new card, once it has been derived.
	key   election.CardKey
	entry *vault.Entry
}

// EnterRoll reads a voter list and registers its voters. Every row is validated before anything is
// written; invalid rows are listed in the result, alongside a [*problem.RefusedError]. People are
// written to the vault and cards to a file, and the registrations follow only once both are
// durable. An import interrupted at any point can be repeated with the same list, and registers
// nobody twice.
func (r *Registry) EnterRoll(ctx context.Context, in io.Reader, ask EnterRoll, p problem.Progress) (*Entered, error) {
	return r.enterList(ctx, ask, p, func(_ *importer, o roll.Options) (*roll.Roll, error) { return roll.Read(in, o) })
}

// listSource reads the voters to register, from a file or the member list.
type listSource func(*importer, roll.Options) (*roll.Roll, error)

func (r *Registry) enterList(ctx context.Context, ask EnterRoll, p problem.Progress, source listSource) (*Entered, error) {
	e := &importer{Registry: r, ask: ask, p: p}
	if err := e.readBallot(ctx); err != nil {
		return nil, err
	}
	if err := e.read(source); err != nil {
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
		return e.out, e.previewMembers()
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
	if slices.ContainsFunc(e.rows, func(row importRow) bool { return row.Desk == "" }) {
		if err := r.verifyPage(ctx); err != nil {
			return nil, err
		}
		if r.ShortLinks {
			if err := NoteCardPage(CardFilesOf(r.Vault.DataDir(), e.ballot.First()), WrittenCards, r.Page, false); err != nil {
				return nil, err
			}
		}
	}
	return e.out, withCards(ask.Cards, func() error { return e.enter(ctx) })
}

// withCards runs do with the cards directory locked. Concurrent imports would overwrite each
// other's cards.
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

// readBallot loads the ballot's status and its registered voters.
func (e *importer) readBallot(ctx context.Context) (err error) {
	if e.ballot, err = e.Elections.Status(ctx, ballots.BallotQuestion{Ballot: e.ask.Ballot}, e.p); err != nil {
		return err
	}
	if !e.ballot.Is("registrar") {
		if !e.ballot.Ended.IsZero() { // nobody has a role in a ballot that a change has ended
			return ballots.ErrEnded
		}
		return problem.Refuse(problem.ClassDenied, "not-registrar", "do it on the registrar's node", "only the ballot's registrar, %v, can register voters",
			e.ballot.Parties.Of(e.ballot.Registrar))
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
	if err := e.readEarlierRemovals(ctx); err != nil {
		return err
	}
	for commit, entry := range entries {
		if entry.Ballot == e.ballot.First().String() || e.voters[commit] != nil {
			e.vault[commit] = entry
		}
	}
	return nil
}

// registered loads the currently registered voters.
func (e *importer) registered(ctx context.Context) error {
	e.voters, e.gone, e.ids = map[string]*ballots.Voter{}, map[string]*ballots.Voter{}, map[string]bool{}
	return e.Elections.Voters(ctx, ballots.VotersQuestion{Ballot: e.ballot.ID.String()}, e.p, func(v *ballots.Voter) error {
		one := *v
		if e.ids[v.VoterID] = true; v.Class == election.OffRoll {
			e.noteRemoval(one)
		} else {
			e.voters[v.Commit] = &one
		}
		return nil
	})
}

// read parses the list and matches its rows to registered voters.
func (e *importer) read(source listSource) error {
	o := e.ask.Read
	o.Desks = nil
	for label := range e.desks {
		o.Desks = append(o.Desks, label)
	}
	slices.Sort(o.Desks)
	if o.Otherwise == "" {
		o.Otherwise = e.defaultDesk(o.Desks)
	} else if desk, err := e.ballot.DeskOf(o.Otherwise); err == nil { // "this" or a peer ID
		o.Otherwise = e.label(desk)
	}
	o.Proxies = e.ballot.Definition.Proxies
	if o.Weighing = roll.ByHeadOnly; e.about.Weights {
		o.Weighing = roll.ByWeight
	}
	list, err := source(e, o)
	if bad, ok := errors.AsType[*roll.FileError](err); ok {
		return bad.Refusal("bad-roll", "the list")
	}
	if err != nil {
		return err
	}
	e.out = &Entered{Status: "checked", Ballot: e.ballot.BallotName, Rows: list.Read, Places: []Placed{}, Columns: list.Columns, Encoding: list.Encoding, Open: e.ballot.Opened != nil, Early: e.ballot.KeyDoubt()}
	e.out.Findings, e.out.Wrong, e.out.Doubtful, e.out.Asked = append([]roll.Finding{}, list.Findings...), list.Wrong, list.Doubtful, list.Asked
	if e.ballot.PendingChange != "" && e.ballot.Opened == nil {
		e.out.Warnings = []string{e.ballot.PendingChange}
	}
	e.list, e.out.Lapsed = list, list.Lapsed
	e.rows = make([]importRow, len(list.Rows))
	for i := range list.Rows {
		e.rows[i].Row = &list.Rows[i]
	}
	if err := e.recognise(); err != nil {
		return err
	}
	slices.SortStableFunc(e.out.Findings, func(a, b roll.Finding) int { return a.Line - b.Line })
	for i := range e.rows {
		switch row := &e.rows[i]; {
		case e.leavesOut(row):
			continue
		case row.voter != nil:
			e.out.Held++
		default:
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
	for i, f := range e.out.Findings { // the output of a real run may end up in a log or an e-mail
		e.out.Findings[i] = f.Unquoted()
	}
	return nil
}

// agreement returns the confirmation token. It is a hash of the findings, so a changed list must be
// confirmed again.
func (e *importer) agreement() string {
	sum := sha256.New()
	for _, f := range e.asked {
		fmt.Fprintf(sum, "%q %d %d\n", f.String(), f.Lines, f.Rows)
	}
	return hex.EncodeToString(sum.Sum(nil)[:4])
}

// defaultDesk returns the voting method for rows that give none, if the ballot offers only one.
func (e *importer) defaultDesk(desks []string) string {
	switch {
	case len(desks) == 0:
		return roll.Card
	case len(desks) == 1 && e.ballot.Definition.Voters == string(election.ByDesk):
		return desks[0]
	}
	return ""
}

// voteWay returns a row's voting method.
func voteWay(row *roll.Row) string {
	switch {
	case row.Desk != "":
		return row.Desk
	case row.Key != election.CardKey{}:
		return ownKey
	}
	return byCard
}

func (e *importer) fillDesk(row *importRow) {
	at := slices.IndexFunc(e.out.Places, func(p Placed) bool { return p.By == voteWay(row.Row) })
	if at < 0 {
		at = len(e.out.Places)
		e.out.Places = append(e.out.Places, Placed{By: voteWay(row.Row)})
	}
	e.out.Places[at].Voters.Add(election.Amount{Number: 1, Weight: row.Weight})
}

// strangers counts the registered voters who are not in the vault.
func (e *importer) strangers() (n int) {
	for commit := range e.voters {
		if e.vault[commit] == nil {
			n++
		}
	}
	return n
}

// mayEnter checks, before anything is written, that the new voters can be registered.
func (e *importer) mayEnter() error {
	strangers := e.strangers()
	needs := 0
	for _, p := range e.out.Places {
		if p.By == byCard {
			needs = int(p.Voters.Number)
		}
	}
	dryRunWithoutVault := e.ask.DryRun && e.Vault == nil
	switch {
	case e.out.New == 0:
	case e.ballot.Closing != nil:
		return problem.Refuse(problem.ClassFailure, "closing", "", "the end of the ballot was announced: nobody can be registered any more")
	case e.ballot.Opened != nil && !e.ballot.Definition.AllowsLate():
		first := slices.IndexFunc(e.rows, func(r importRow) bool { return r.voter == nil && !e.leavesOut(&r) })
		return problem.Refuse(problem.ClassFailure, "late", "leave them out of the list; if one is on the roll by another name or birth date, write it as before",
			"the ballot is open and takes no late registrations, and the list has %s not on the roll, the first in line %d",
			problem.Plural(e.out.New, "voter who is", "voters who are"), e.rows[first].Line)
	case strangers > 0 && !e.ask.BesideOthers && !dryRunWithoutVault:
		return problem.Refuse(problem.ClassFailure, "unknown-voters", "open the vault from which they were registered. If they are surely not on this list, enter it beside them",
			"%s on the roll and not in the vault, so nobody can tell whether the list would register them twice", problem.Plural(strangers, "voter is", "voters are")).Try(problem.GiveOption, "beside-others")
	case needs > 0 && e.ask.Cards == "" && !e.ask.StoreCodes && !e.ask.DryRun:
		return problem.Refuse(problem.ClassUsage, "no-cards", "name a directory that only you can read, and run it again with the same one if it is interrupted",
			"%s a card, but no directory for the cards was given", problem.Plural(needs, "voter gets", "voters get"))
	}
	return nil
}

// preview adds the first parsed rows to the result, even for an invalid list.
func (e *importer) preview(list *roll.Roll) {
	for i := 0; i < len(list.Seen) && len(e.out.Preview) < cmp.Or(e.ask.Shown, 10); i++ {
		row := &list.Seen[i]
		// A preview of the member list shows only the members who would be added.
		if e.members != nil && e.rows[i].voter != nil {
			continue
		}
		if i < len(e.rows) && e.leavesOut(&e.rows[i]) {
			continue
		}
		shown := Previewed{Line: row.Line, Person: row.Person, Weight: row.Weight, By: voteWay(row), Held: i < len(e.rows) && e.rows[i].voter != nil}
		if row.Holder > 0 {
			shown.Holder = list.Seen[row.Holder-1].Person.Name
		}
		e.out.Preview = append(e.out.Preview, shown)
	}
}

// enter writes the validated list.
func (e *importer) enter(ctx context.Context) error {
	e.out.Status = "begun"
	if err := e.keepMembers(ctx); err != nil {
		return err
	}
	e.list = nil
	e.dropRows(e.leavesOut)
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
		if v := e.voters[e.commitmentOf(row)]; v == nil || (row.voter == nil && !isRegisteredAs(v, row.card, row.key)) {
			return problem.Refuse(problem.ClassFailure, "changed", "run it again", "the roll was changed by somebody else meanwhile: voter %s is not registered as the cards say", row.voterID())
		}
	}
	e.out.Status = "entered"
	e.rows, e.voters, e.gone, e.ids = nil, nil, nil, nil // the sheets need only the cards
	return e.writeSheets(ctx)
}

// commitmentOf returns the commitment under which a row's voter is or will be registered.
func (e *importer) commitmentOf(row *importRow) string {
	if row.as == "" {
		row.as = row.entry.Commitment(e.Vault.Network()).String()
	}
	return row.as
}

// enterPeople adds the missing people to the vault.
func (e *importer) enterPeople(ctx context.Context) error {
	e.p.Tell(problem.Work{What: "putting people into the vault", Unit: "people", Total: uint64(len(e.rows))})
	people, details := make([]vault.Person, 0, len(e.rows)), make([]vault.Details, 0, len(e.rows))
	for i := range e.rows {
		if e.rows[i].changed {
			continue
		}
		people, details = append(people, e.rows[i].Person), append(details, vault.Details{})
		if e.members != nil {
			details[len(details)-1].Member = e.members[i]
		}
	}
	entered, err := e.Vault.EnterWith(ctx, e.ballot.First().String(), people, details)
	if err != nil {
		return err
	}
	free := map[vault.Person][]*vault.Entry{} // identical people each get their own entry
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

// isRegisteredAs reports whether a voter's registration matches a letter, or a card and its key.
func isRegisteredAs(v *ballots.Voter, card *cards.Voter, key election.CardKey) bool {
	if v.VoterID != card.VoterID {
		return false
	}
	if v.Desk != nil {
		return card.Desk != ""
	}
	return key == *v.Card
}

// keyOf returns the public key of a card. Deriving it from a code is slow.
func (e *importer) keyOf(card *cards.Voter) election.CardKey {
	if card.Code.IsZero() {
		return card.Key
	}
	return e.about.CardKey(card)
}

// makeCards gives each new voter a voter ID and, if needed, a card, and saves them before anyone is
// registered. It keeps those from an earlier run, which may already be registered.
func (e *importer) makeCards(ctx context.Context) error {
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
		if !written || e.ids[h.VoterID] { // a voter who rejoins the roll gets a new ID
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
	all = append(all, e.othersIn(file, held)...) // voters who are not on this list
	if err := e.sayProxies(ctx, e.ballot, all, e.holders(), e.p); err != nil {
		return err
	}
	if err := e.writeCards(ctx, all); err != nil {
		return err
	}
	e.releaseCopies(all)
	return nil
}

// releaseCopies frees the copies of the voters' details that registration does not need. A large
// list would otherwise be in memory four times.
func (e *importer) releaseCopies(all []cards.Voter) {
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

// holders returns the proxy holders of the new voters, by voter ID.
func (e *importer) holders() map[string]string {
	all := map[string]string{}
	for i := range e.rows {
		if row := &e.rows[i]; row.voter == nil && row.Holder > 0 {
			all[row.card.VoterID] = e.rows[row.Holder-1].voterID()
		}
	}
	return all
}

// voterID returns the ID under which the row's voter is or will be registered.
func (row *importRow) voterID() string {
	if row.voter != nil {
		return row.voter.VoterID
	}
	return row.card.VoterID
}

// heldCards indexes the rows of a cards file by vault entry.
func heldCards(file []cards.Held) map[uuid.UUID]cards.Held {
	held := make(map[uuid.UUID]cards.Held, len(file))
	for _, h := range file {
		held[h.Entry] = h
	}
	return held
}

// othersIn returns those of the file's cards and letters that are still valid and remain in the index
// left, in file order.
func (e *importer) othersIn(file []cards.Held, left map[uuid.UUID]cards.Held) (all []cards.Voter) {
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

// readCards returns the rows of the cards file, or nil if there is no file.
func (e *importer) readCards() ([]cards.Held, error) {
	if e.ask.StoreCodes {
		return Codes(e.Vault, e.ballot.First())
	}
	path := filepath.Join(e.ask.Cards, cardsFile)
	if e.ask.Cards == "" {
		return nil, nil
	}
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	all, err := cards.ReadFrom(file)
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

// writeCards stores the codes, or writes the cards file.
func (e *importer) writeCards(ctx context.Context, all []cards.Voter) error {
	if e.ask.StoreCodes {
		return StoreCodes(ctx, e.Vault, e.about, all...)
	}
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

// cardOf returns a registered voter's card or letter, and reports whether it matches their
// registration.
func (e *importer) cardOf(v *ballots.Voter, h cards.Held, entry *vault.Entry) (cards.Voter, bool) {
	card := cards.Voter{Person: entry.Person, Language: h.Language, Entry: entry.ID, Ballot: h.Ballot, VoterID: h.VoterID, Weight: v.Weight, Code: h.Code}
	if v.Desk != nil {
		card.Desk = e.label(*v.Desk)
	} else if h.Code.IsZero() {
		card.Key = *v.Card
	}
	return card, isRegisteredAs(v, &card, e.keyOf(&card))
}

// register registers the new voters.
func (e *importer) register(ctx context.Context) error {
	var voters []ballots.Registering
	for i := range e.rows {
		row := &e.rows[i]
		if row.voter != nil {
			continue
		}
		in := ballots.Registering{VoterID: row.card.VoterID, Weight: row.Weight, Commit: e.commitmentOf(row)}
		if row.Desk != "" {
			in.Desk = e.desks[row.Desk].String()
		} else {
			row.key = e.keyOf(row.card)
			in.Card = row.key.String()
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

// enroll registers voters in batches. It returns the last entry written, or nil.
func (e *importer) enroll(ctx context.Context, voters []ballots.Registering) (last *records.Place, err error) {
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

// writeSheets writes the printable sheets. They can be regenerated from the cards file.
func (e *importer) writeSheets(ctx context.Context) error {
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
		idle   = make(chan *bytes.Buffer, runtime.GOMAXPROCS(0)) // one buffer for each file being written
	)
	for range cap(idle) {
		idle <- new(bytes.Buffer)
	}
	for i, part := range parts {
		path := filepath.Join(e.ask.Cards, fmt.Sprintf(sheetsFile, i+1))
		e.out.Sheets = append(e.out.Sheets, path)
		all.Go(func() {
			buf := <-idle
			defer func() { idle <- buf }()
			err := context.Cause(ctx)
			if err == nil {
				err = writeSheet(path, buf, e.about, part)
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

// writeSheet writes one file of sheets, using buf as scratch space.
func writeSheet(path string, buf *bytes.Buffer, about *cards.About, voters []cards.Voter) error {
	buf.Reset()
	if err := cards.Sheets(buf, about, voters); err != nil {
		return err
	}
	return durable.WriteFile(path, buf.Bytes(), 0o600)
}
