package api

import (
	"bufio"
	"context"
	"io"
	"iter"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/access/authority"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/cards"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/records"
	"pyvnode/node/records/compare"
	"pyvnode/node/records/intake"
	"pyvnode/node/vault"
	"pyvnode/node/web/published"
	"pyvnode/p2p"
)

// Of package [pyvnode/node], and [store.DirOptions].
type (
	Node       = node.Node
	Options    = node.Options
	DirOptions = store.DirOptions
)

// OpenForReading is [node.OpenForReading].
func OpenForReading(ctx context.Context, o Options) (*Node, error) {
	return node.OpenForReading(ctx, o)
}

// OpenForWriting is [node.OpenForWriting].
func OpenForWriting(ctx context.Context, o Options, progress func(done uint64, expected float64)) (*Node, error) {
	return node.OpenForWriting(ctx, o, progress)
}

// FoundNetwork is [node.FoundNetwork].
func FoundNetwork(ctx context.Context, dir string, doc ledger.GenesisDoc) (*ledger.Genesis, ledger.Origin, error) {
	return node.FoundNetwork(ctx, dir, doc)
}

// Of package [pyvnode/node/ballots].
type (
	Act                = ballots.Act
	Acted              = ballots.Acted
	Awaited            = ballots.Awaited
	BallotDraft        = ballots.BallotDraft
	BallotName         = ballots.BallotName
	BallotQuestion     = ballots.BallotQuestion
	BallotStatus       = ballots.BallotStatus
	BallotTable        = ballots.BallotTable
	Certificate        = ballots.Certificate
	CheckedCertificate = ballots.CheckedCertificate
	ChosenIn           = ballots.ChosenIn
	DeskStatus         = ballots.DeskStatus
	DraftOption        = ballots.DraftOption
	DraftQuestion      = ballots.DraftQuestion
	DraftSealed        = ballots.DraftSealed
	DraftThreshold     = ballots.DraftThreshold
	Elections          = ballots.Elections
	Enrolled           = ballots.Enrolled
	Enrolling          = ballots.Enrolling
	EventsQuestion     = ballots.EventsQuestion
	ExplainQuestion    = ballots.ExplainQuestion
	Finality           = ballots.Finality
	ListBallots        = ballots.ListBallots
	ListedBallot       = ballots.ListedBallot
	Participant        = ballots.Participant
	Registering        = ballots.Registering
	Registers          = ballots.Registers
	Roll               = ballots.Roll
	SealedStatus       = ballots.SealedStatus
	StatedResult       = ballots.StatedResult
	Step               = ballots.Step
	Story              = ballots.Story
	Stray              = ballots.Stray
	StrayReason        = ballots.StrayReason
	Tally              = ballots.Tally
	TallyQuestion      = ballots.TallyQuestion
	ToldEvent          = ballots.ToldEvent
	ToldRegistration   = ballots.ToldRegistration
	Took               = ballots.Took
	TrusteeStatus      = ballots.TrusteeStatus
	ViewStatus         = ballots.ViewStatus
	Voter              = ballots.Voter
	VotersQuestion     = ballots.VotersQuestion
)

// Of package [pyvnode/node/books].
type (
	AssetBalance         = books.AssetBalance
	BalanceChange        = books.BalanceChange
	BookAccount          = books.BookAccount
	BookAct              = books.BookAct
	BookActed            = books.BookActed
	BookAssertion        = books.BookAssertion
	BookBalance          = books.BookBalance
	BookBreach           = books.BookBreach
	BookCheck            = books.BookCheck
	BookFund             = books.BookFund
	BookIncoming         = books.BookIncoming
	BookLine             = books.BookLine
	BookMove             = books.BookMove
	BookName             = books.BookName
	BookPart             = books.BookPart
	BookProposal         = books.BookProposal
	BookQuestion         = books.BookQuestion
	BookRate             = books.BookRate
	BookReport           = books.BookReport
	BookStatement        = books.BookStatement
	BookTemplate         = books.BookTemplate
	BookTerms            = books.BookTerms
	BookTrace            = books.BookTrace
	BookTransaction      = books.BookTransaction
	Booked               = books.Booked
	Books                = books.Books
	Calendar             = books.Calendar
	Continuing           = books.Continuing
	Days                 = books.Days
	ExportQuestion       = books.ExportQuestion
	FundBalance          = books.FundBalance
	HeldAmount           = books.HeldAmount
	ListBooks            = books.ListBooks
	ListedBook           = books.ListedBook
	NewAccount           = books.NewAccount
	NewAssertion         = books.NewAssertion
	NewBook              = books.NewBook
	NewBooking           = books.NewBooking
	NewFund              = books.NewFund
	NewLabel             = books.NewLabel
	NewPart              = books.NewPart
	NewPlan              = books.NewPlan
	NewPromise           = books.NewPromise
	NewRate              = books.NewRate
	NewRejection         = books.NewRejection
	NewResource          = books.NewResource
	NewTemplate          = books.NewTemplate
	NewTransaction       = books.NewTransaction
	OpenPromise          = books.OpenPromise
	Period               = books.Period
	PlannedLine          = books.PlannedLine
	ProposalOf           = books.ProposalOf
	ProposalState        = books.ProposalState
	ReportLine           = books.ReportLine
	ReportQuestion       = books.ReportQuestion
	ResourceDefined      = books.ResourceDefined
	ResourceHistory      = books.ResourceHistory
	ResourceHolder       = books.ResourceHolder
	ResourceStatus       = books.ResourceStatus
	ResourceStep         = books.ResourceStep
	StatementQuestion    = books.StatementQuestion
	StatementTotals      = books.StatementTotals
	TraceQuestion        = books.TraceQuestion
	TransactionsQuestion = books.TransactionsQuestion
	UnbookedGifts        = books.UnbookedGifts
)

// Of package [pyvnode/node/records/compare].
type (
	Auditing      = compare.Auditing
	Comparison    = compare.Comparison
	LogComparison = compare.LogComparison
	MissingEntry  = compare.MissingEntry
	SideError     = compare.SideError
	SideSummary   = compare.SideSummary
	Sides         = compare.Sides
	Verdict       = compare.Verdict
)

// Of package [pyvnode/node/health].
type (
	AuditRun      = health.AuditRun
	Audited       = health.Audited
	Audits        = health.Audits
	BackedUp      = health.BackedUp
	Backups       = health.Backups
	Invitation    = health.Invitation
	KindInfo      = health.KindInfo
	Mood          = health.Mood
	NotTaken      = health.NotTaken
	Party         = health.Party
	Peer          = health.Peer
	RefusedRecord = health.RefusedRecord
	Resilience    = health.Resilience
	Status        = health.Status
	Vouched       = health.Vouched
	Warning       = health.Warning
	WebLogin      = health.WebLogin
)

// Of package [pyvnode/node/problem].
type (
	Class            = problem.Class
	Explained        = problem.Explained
	Moment           = problem.Moment
	NeedsNodeError   = problem.NeedsNodeError
	NotMemberError   = problem.NotMemberError
	PrivateKindError = problem.PrivateKindError
	Problem          = problem.Problem
	Progress         = problem.Progress
	RefusedError     = problem.RefusedError
	Work             = problem.Work
)

// Of package [pyvnode/node/web/published].
type (
	BookFlow      = published.BookFlow
	Published     = published.Published
	PublishedBook = published.PublishedBook
	PublishedGift = published.PublishedGift
	StoryEvent    = published.StoryEvent
	StoryOf       = published.StoryOf
)

// Of package [pyvnode/node/records].
type (
	Accusation          = records.Accusation
	Arrivals            = records.Arrivals
	ChainIndex          = intake.ChainIndex
	Checked             = records.Checked
	Cosigned            = records.Cosigned
	Desk                = intake.Desk
	EntryFileSide       = intake.EntryFileSide
	EntrySummary        = intake.EntrySummary
	Fate                = records.Fate
	FetchedGenesisError = records.FetchedGenesisError
	FileReader          = intake.FileReader
	Found               = records.Found
	GenesisError        = records.GenesisError
	Holding             = records.Holding
	ImportProgress      = intake.ImportProgress
	Imported            = intake.Imported
	Importer            = intake.Importer
	Input               = records.Input
	InputError          = records.InputError
	InputFormat         = intake.InputFormat
	InputReason         = records.InputReason
	Listed              = records.Listed
	Listing             = records.Listing
	LogEntry            = records.LogEntry
	LogInfo             = records.LogInfo
	NoLedgerError       = records.NoLedgerError
	Order               = records.Order
	Outcome             = records.Outcome
	Paged               = records.Paged
	PersonalDataError   = intake.PersonalDataError
	Place               = records.Place
	Presence            = records.Presence
	PutResult           = records.PutResult
	Reader              = records.Reader
	Receipt             = records.Receipt
	Receipts            = records.Receipts
	Reference           = records.Reference
	Search              = records.Search
	Searches            = records.Searches
	Side                = records.Side
	Standing            = records.Standing
	State               = records.State
	Submitter           = records.Submitter
	Summary             = records.Summary
	UnconfirmedError    = records.UnconfirmedError
	Vouching            = records.Vouching
	Waiter              = records.Waiter
	Wanted              = intake.Wanted
	Writer              = intake.Writer
	WrongGenesisError   = records.WrongGenesisError
)

// Of package [pyvnode/node/ballots/registry].
type (
	BallotCheck     = registry.BallotCheck
	CardFiles       = registry.CardFiles
	CheckFound      = registry.CheckFound
	CheckWhat       = registry.CheckWhat
	EnterRoll       = registry.EnterRoll
	Entered         = registry.Entered
	Facts           = registry.Facts
	ForOriginal     = registry.ForOriginal
	Kept            = registry.Kept
	NamedVoter      = registry.NamedVoter
	OfVoters        = registry.OfVoters
	PersonError     = registry.PersonError
	Placed          = registry.Placed
	Previewed       = registry.Previewed
	Registry        = registry.Registry
	Reissue         = registry.Reissue
	RevelationError = registry.RevelationError
	ToOriginal      = registry.ToOriginal
	VaultEntry      = registry.VaultEntry
	Verified        = registry.Verified
)

// Of package [pyvnode/node/books/treasury].
type (
	Acknowledged      = treasury.Acknowledged
	Claim             = treasury.Claim
	Donated           = treasury.Donated
	DonatedGift       = treasury.DonatedGift
	Giver             = treasury.Giver
	Givers            = treasury.Givers
	ImportedLine      = treasury.ImportedLine
	ImportedStatement = treasury.ImportedStatement
	Importing         = treasury.Importing
	OfPerson          = treasury.OfPerson
	Private           = treasury.Private
	Scheme            = treasury.Scheme
	Treasury          = treasury.Treasury
)

// Of package [pyvnode/node/ballots].
const (
	EventsTable        = ballots.EventsTable
	Final              = ballots.Final
	MaxDraft           = ballots.MaxDraft
	MaxEnrolled        = ballots.MaxEnrolled
	NamesNoBallot      = ballots.NamesNoBallot
	NotForOriginal     = ballots.NotForOriginal
	NotServed          = ballots.NotServed
	OnePartysWord      = ballots.OnePartysWord
	ParticipationTable = ballots.ParticipationTable
	Provisional        = ballots.Provisional
	ResultsTable       = ballots.ResultsTable
	TookBack           = ballots.TookBack
	TookNone           = ballots.TookNone
	TookPart           = ballots.TookPart
	TookWithdrawn      = ballots.TookWithdrawn
	UnknownBallot      = ballots.UnknownBallot
)

// Of package [pyvnode/node/books].
const (
	AccrualBasis     = books.AccrualBasis
	AllFunds         = books.AllFunds
	AsBeancount      = books.AsBeancount
	AsGrants         = books.AsGrants
	AsGrantsCSV      = books.AsGrantsCSV
	AsHledger        = books.AsHledger
	AsTable          = books.AsTable
	BudgetReport     = books.BudgetReport
	CashBasis        = books.CashBasis
	DebtBill         = books.DebtBill
	DebtBorrow       = books.DebtBorrow
	DebtCollect      = books.DebtCollect
	DebtEarn         = books.DebtEarn
	DebtInvoice      = books.DebtInvoice
	DebtLend         = books.DebtLend
	DebtRepay        = books.DebtRepay
	HolderGets       = books.HolderGets
	HolderGives      = books.HolderGives
	IncomeReport     = books.IncomeReport
	NotAsApproved    = books.NotAsApproved
	OwedReport       = books.OwedReport
	ProposalApproved = books.ProposalApproved
	ProposalRejected = books.ProposalRejected
	ProposalWaits    = books.ProposalWaits
	ReceiptsReport   = books.ReceiptsReport
	ResourceIssued   = books.ResourceIssued
	ResourcePool     = books.ResourcePool
	ResourceUsed     = books.ResourceUsed
	SpendingReport   = books.SpendingReport
	SpentLine        = books.SpentLine
)

// Of package [pyvnode/node/records/compare].
const (
	Behind      = compare.Behind
	Disputed    = compare.Disputed
	Forked      = compare.Forked
	MaxCompared = compare.MaxCompared
	Same        = compare.Same
)

// Of package [pyvnode/node/health].
const (
	AuditFile   = health.AuditFile
	BackupFile  = health.BackupFile
	Bad         = health.Bad
	Good        = health.Good
	MaxNotTaken = health.MaxNotTaken
	None        = health.None
	Warn        = health.Warn
)

// Of package [pyvnode/node/problem].
const (
	ClassBad         = problem.ClassBad
	ClassDenied      = problem.ClassDenied
	ClassDisagree    = problem.ClassDisagree
	ClassFailure     = problem.ClassFailure
	ClassNotFound    = problem.ClassNotFound
	ClassPending     = problem.ClassPending
	ClassUnreachable = problem.ClassUnreachable
	ClassUsage       = problem.ClassUsage
)

// Of package [pyvnode/node/records].
const (
	Backed          = records.Backed
	BadDraft        = records.BadDraft
	BadKind         = records.BadKind
	BadLine         = records.BadLine
	ByArrival       = records.ByArrival
	ByChain         = records.ByChain
	ByTime          = records.ByTime
	ChainFormat     = intake.ChainFormat
	Confirmed       = records.Confirmed
	Conflict        = records.Conflict
	ContentMismatch = records.ContentMismatch
	DamagedRecord   = records.DamagedRecord
	Duplicate       = records.Duplicate
	EntryFormat     = intake.EntryFormat
	Failed          = records.Failed
	HeaderMismatch  = records.HeaderMismatch
	Held            = records.Held
	KindMismatch    = records.KindMismatch
	KindMissing     = records.KindMissing
	LeftOut         = records.LeftOut
	LineFormat      = intake.LineFormat
	LineTooLong     = records.LineTooLong
	MaxHits         = records.MaxHits
	MaxPlaces       = records.MaxPlaces
	MaxProblems     = records.MaxProblems
	NotEntries      = records.NotEntries
	NotText         = records.NotText
	PayloadOnly     = records.PayloadOnly
	PersonalData    = records.PersonalData
	RecordPut       = intake.RecordPut
	RecordTooLong   = records.RecordTooLong
	Recorded        = records.Recorded
	Refused         = records.Refused
	Stored          = records.Stored
)

// HintNoLedger says what to do about a data directory without a ledger, to people who type commands.
const HintNoLedger = "name the node's directory with --data; a new node has to join a network first"

// Of package [pyvnode/node/ballots/registry].
const (
	MaxBallotFile    = registry.MaxBallotFile
	NamesFile        = registry.NamesFile
	OneCard          = registry.OneCard
	OneEntry         = registry.OneEntry
	SamePerson       = registry.SamePerson
	TwiceRegistered  = registry.TwiceRegistered
	TwoElectronicIDs = registry.TwoElectronicIDs
	TwoVoterIDs      = registry.TwoVoterIDs
	VotedTwice       = registry.VotedTwice
)

// Of package [pyvnode/node/books/treasury].
const (
	LineAlike  = treasury.LineAlike
	LineBooked = treasury.LineBooked
	LineKnown  = treasury.LineKnown
	LineWrong  = treasury.LineWrong
)

// Of package [pyvnode/node/records/compare].
var (
	ErrNoNetwork = compare.ErrNoNetwork
)

// Of package [pyvnode/node/health].
var (
	ErrAuditing = health.ErrAuditing
)

// Of package [pyvnode/node/problem].
var (
	ErrBusy           = problem.ErrBusy
	ErrConnectionLost = problem.ErrConnectionLost
	ErrNoConsole      = problem.ErrNoConsole
	ErrStopping       = problem.ErrStopping
)

// Of package [pyvnode/node/records].
var (
	ErrSearching = records.ErrSearching
)

// AccusationOf is [records.AccusationOf].
func AccusationOf(ev *proof.Evidence) Accusation { return records.AccusationOf(ev) }

// Audit is [compare.Audit].
func Audit(ctx context.Context, path string, o Auditing) (*audit.Report, error) {
	return compare.Audit(ctx, path, o)
}

// AuditError is [compare.AuditError].
func AuditError(path string, r *audit.Report) error { return compare.AuditError(path, r) }

// AwaitedText is [health.AwaitedText].
func AwaitedText(a *livetally.Awaited, parties ledger.Parties, now time.Time) string {
	return health.AwaitedText(a, parties, now)
}

// CardFilesOf is [registry.CardFilesOf].
func CardFilesOf(data string, ballot record.ContentID) CardFiles {
	return registry.CardFilesOf(data, ballot)
}

// CheckAnonymous is [intake.CheckAnonymous].
func CheckAnonymous(kind string, packed []byte) error { return intake.CheckAnonymous(kind, packed) }

// CheckBallot is [registry.CheckBallot].
func CheckBallot(ctx context.Context, e Elections, q BallotQuestion, v *vault.Vault, p Progress) (*BallotCheck, error) {
	return registry.CheckBallot(ctx, e, q, v, p)
}

// CheckCertificate is [ballots.CheckCertificate].
func CheckCertificate(g *ledger.Genesis, file string) (*CheckedCertificate, error) {
	return ballots.CheckCertificate(g, file)
}

// CheckForm is [records.CheckForm].
func CheckForm(start []byte) error { return records.CheckForm(start) }

// CheckKept is [records.CheckKept].
func CheckKept(keptAs string, header uuid.UUID) error { return records.CheckKept(keptAs, header) }

// CheckReceipt is [records.CheckReceipt].
func CheckReceipt(g *ledger.Genesis, raw []byte) (*Receipt, error) {
	return records.CheckReceipt(g, raw)
}

// CheckedNothing is [compare.CheckedNothing].
func CheckedNothing(r *audit.Report) bool { return compare.CheckedNothing(r) }

// Compare is [compare.Compare].
func Compare(ctx context.Context, network ledger.Hash, a Side, b Side, limit int) (*Comparison, error) {
	return compare.Compare(ctx, network, a, b, limit)
}

// Counting is [records.Counting].
func Counting(l *livecount.Ledger) Vouching { return records.Counting(l) }

// CreateVault is [registry.CreateVault].
func CreateVault(ctx context.Context, data string, key vault.Key) error {
	return registry.CreateVault(ctx, data, key)
}

// DefineResource is [books.DefineResource].
func DefineResource(ctx context.Context, b Books, n NewResource, p Progress) (*ResourceDefined, error) {
	return books.DefineResource(ctx, b, n, p)
}

// DetectFormat is [intake.DetectFormat].
func DetectFormat(in *bufio.Reader) (InputFormat, error) { return intake.DetectFormat(in) }

// DraftOf is [ballots.DraftOf].
func DraftOf(def *election.Definition) *BallotDraft { return ballots.DraftOf(def) }

// Empty is [problem.Empty].
func Empty(class Class, where string, what string) *Problem { return problem.Empty(class, where, what) }

// EntriesOf is [registry.EntriesOf].
func EntriesOf(v *vault.Vault, ballot string) ([]uuid.UUID, error) {
	return registry.EntriesOf(v, ballot)
}

// ExampleDraft is [ballots.ExampleDraft].
func ExampleDraft() *BallotDraft { return ballots.ExampleDraft() }

// Explain is [explain.Error].
func Explain(err error) *Problem { return explain.Error(err) }

// ExportToOriginal is [registry.ExportToOriginal].
func ExportToOriginal(ctx context.Context, e Elections, o ToOriginal, p Progress) (*ForOriginal, error) {
	return registry.ExportToOriginal(ctx, e, o, p)
}

// FetchGenesis is [records.FetchGenesis].
func FetchGenesis(ctx context.Context, from peer.AddrInfo, network *ledger.Hash) (*ledger.Genesis, error) {
	return records.FetchGenesis(ctx, from, network)
}

// HistoryOfResource is [books.HistoryOfResource].
func HistoryOfResource(ctx context.Context, b Books, q BookQuestion, p Progress) (*ResourceHistory, error) {
	return books.HistoryOfResource(ctx, b, q, p)
}

// ImportedEntries is [intake.ImportedEntries].
func ImportedEntries(sum EntrySummary, err error) Imported { return intake.ImportedEntries(sum, err) }

// IndexChain is [intake.IndexChain].
func IndexChain(ctx context.Context, r io.Reader) (*ChainIndex, error) {
	return intake.IndexChain(ctx, r)
}

// KeepBackup is [health.KeepBackup].
func KeepBackup(data string, b *BackedUp) error { return health.KeepBackup(data, b) }

// LastBackup is [health.LastBackup].
func LastBackup(data string) (*BackedUp, error) { return health.LastBackup(data) }

// Lasting is [health.Lasting].
func Lasting(since livecount.Since, now time.Time) string { return health.Lasting(since, now) }

// Lines is [records.Lines].
func Lines(r io.Reader, kind string) iter.Seq2[Input, error] { return records.Lines(r, kind) }

// MessageOf is [problem.MessageOf].
func MessageOf(err error) string { return problem.MessageOf(err) }

// MissingLedger is [records.MissingLedger].
func MissingLedger(path string, err error) error { return records.MissingLedger(path, err) }

// NameOrigins is [registry.NameOrigins].
func NameOrigins(texts []string) (map[ledger.Origin]string, error) {
	return registry.NameOrigins(texts)
}

// NewAudits is [health.NewAudits].
func NewAudits(dir string) *Audits { return health.NewAudits(dir) }

// NewBallotTable is [ballots.NewBallotTable].
func NewBallotTable(ctx context.Context, e Elections, q BallotQuestion, name string, p Progress) (*BallotTable, error) {
	return ballots.NewBallotTable(ctx, e, q, name, p)
}

// NewBooks is [books.NewBooks].
func NewBooks(r *Reader, w *Writer, follows *livebook.Books) Books {
	if w == nil { // which in an interface would not be nil
		return books.NewBooks(r, nil, follows, nil)
	}
	return books.NewBooks(r, w, follows, nil)
}

// NewDesk is [intake.NewDesk].
func NewDesk(s *store.Store, own ledger.Origin) *Desk { return intake.NewDesk(s, own) }

// ElectionOptions is [ballots.ElectionOptions].
type ElectionOptions struct {
	Writer    *Writer
	Follows   *livetally.Elections
	ViewAfter time.Duration
	Acting    *sync.Mutex
}

// NewElections is [ballots.NewElections].
func NewElections(r *Reader, o ElectionOptions) Elections {
	in := ballots.ElectionOptions{Follows: o.Follows, ViewAfter: o.ViewAfter, Acting: o.Acting}
	if o.Writer != nil {
		in.Writer = o.Writer
	}
	return ballots.NewElections(r, in)
}

// NewImporter is [intake.NewImporter].
func NewImporter(s *store.Store) *Importer { return intake.NewImporter(s) }

// NewReader is [records.NewReader].
func NewReader(s *store.Store, own *ledger.Origin) *Reader { return records.NewReader(s, own) }

// NewSearches is [records.NewSearches].
func NewSearches(r *Reader) *Searches { return records.NewSearches(r) }

// NewWriter is [intake.NewWriter].
func NewWriter(g *ledger.Genesis, submit Submitter, by authority.Author) *Writer {
	return intake.NewWriter(g, submit, by)
}

// OfSource is [records.OfSource].
func OfSource(name string, err error) error { return records.OfSource(name, err) }

// OpenEntries is [intake.OpenEntries].
func OpenEntries(ctx context.Context, path string, o store.DirOptions, own *ledger.Origin, progress func(ImportProgress)) (*FileReader, error) {
	return intake.OpenEntries(ctx, path, o, own, progress)
}

// OpenEntryFile is [intake.OpenEntryFile].
func OpenEntryFile(ctx context.Context, path string) (*EntryFileSide, error) {
	return intake.OpenEntryFile(ctx, path)
}

// OpenVault is [registry.OpenVault].
func OpenVault(ctx context.Context, data string, key vault.Key) (*vault.Vault, error) {
	return registry.OpenVault(ctx, data, key)
}

// OwnGenesis is [records.OwnGenesis].
func OwnGenesis(dir string) (*ledger.Genesis, error) { return records.OwnGenesis(dir) }

// ParseMoment is [problem.ParseMoment].
func ParseMoment(text string, endOfDay bool) (time.Time, error) {
	return problem.ParseMoment(text, endOfDay)
}

// ParseReference is [records.ParseReference].
func ParseReference(text string) (Reference, error) { return records.ParseReference(text) }

// Participation is [ballots.Participation].
func Participation(ctx context.Context, e Elections, q BallotQuestion, p Progress) ([]Participant, error) {
	return ballots.Participation(ctx, e, q, p)
}

// PartiesOf is [health.PartiesOf].
func PartiesOf(s *store.Store, l *livecount.Ledger, own ledger.Origin, overview *p2p.Overview, vouched *Vouched, peers []Peer) []Party {
	return health.PartiesOf(s, l, own, overview, vouched, peers)
}

// PeerOf is [compare.PeerOf].
func PeerOf(text string) *peer.AddrInfo { return compare.PeerOf(text) }

// Percent is [problem.Percent].
func Percent(part int64, whole int64) string { return problem.Percent(part, whole) }

// PlaceOf is [records.PlaceOf].
func PlaceOf(e *ledger.Entry) Place { return records.PlaceOf(e) }

// Plural is [problem.Plural].
func Plural[N int | uint64](n N, one string, many string) string { return problem.Plural(n, one, many) }

// PluralWord is [problem.PluralWord].
func PluralWord[N int | uint64](n N, one string, many string) string {
	return problem.PluralWord(n, one, many)
}

// Proposals is [books.Proposals].
func Proposals(ctx context.Context, b Books, name string, p Progress) ([]ProposalOf, error) {
	return books.Proposals(ctx, b, name, p)
}

// Publish is [published.Publish].
func Publish(ctx context.Context, e Elections, ballot string) (*Published, error) {
	return published.Publish(ctx, e, ballot)
}

// PublishBook is [published.PublishBook].
func PublishBook(ctx context.Context, b Books, name string) (*PublishedBook, error) {
	return published.PublishBook(ctx, b, name)
}

// PutPeople is [registry.PutPeople].
func PutPeople(ctx context.Context, v *vault.Vault, ballot string, people []vault.Person) ([]Kept, error) {
	return registry.PutPeople(ctx, v, ballot, people)
}

// ReadBallotDraft is [ballots.ReadBallotDraft].
func ReadBallotDraft(text []byte) (*BallotDraft, error) { return ballots.ReadBallotDraft(text) }

// ReadBallotFile is [registry.ReadBallotFile].
func ReadBallotFile(raw []byte, which string) (*BallotDraft, error) {
	return registry.ReadBallotFile(raw, which)
}

// ReadGenesis is [records.ReadGenesis].
func ReadGenesis(file string) (*ledger.Genesis, error) { return records.ReadGenesis(file) }

// ReadPeople is [registry.ReadPeople].
func ReadPeople(in io.Reader) ([]vault.Person, error) { return registry.ReadPeople(in) }

// Replaceable is [ballots.Replaceable].
func Replaceable(limit int) string { return ballots.Replaceable(limit) }

// ResilienceOf is [health.ResilienceOf].
func ResilienceOf(r *ledger.Rules) Resilience { return health.ResilienceOf(r) }

// SameAccusation is [records.SameAccusation].
func SameAccusation(ev *proof.Evidence, file io.Reader) bool { return records.SameAccusation(ev, file) }

// Silent is [health.Silent].
func Silent(l *livecount.Ledger, now time.Time, witness time.Duration) []livecount.Silent {
	return health.Silent(l, now, witness)
}

// SlipOf is [registry.SlipOf].
func SlipOf(g *ledger.Genesis, done *Acted, now time.Time) *cards.SlipOf {
	return registry.SlipOf(g, done, now)
}

// Span is [ballots.Span].
func Span(d time.Duration) string { return ballots.Span(d) }

// StatusOfResource is [books.StatusOfResource].
func StatusOfResource(ctx context.Context, b Books, q BookQuestion, p Progress) (*ResourceStatus, error) {
	return books.StatusOfResource(ctx, b, q, p)
}

// SubmitTo is [intake.SubmitTo].
func SubmitTo(submit func(context.Context, ...*ledger.Draft) (store.Pending, error)) Submitter {
	return intake.SubmitTo(submit)
}

// SumUnbooked is [books.SumUnbooked].
func SumUnbooked(inbox []BookIncoming) []UnbookedGifts { return books.SumUnbooked(inbox) }

// Tenths is [problem.Tenths].
func Tenths(part int64, whole int64) int64 { return problem.Tenths(part, whole) }

// VaultEntryOf is [registry.VaultEntryOf].
func VaultEntryOf(v *vault.Vault, e vault.Entry) VaultEntry { return registry.VaultEntryOf(v, e) }

// VerifyEvidence is [records.VerifyEvidence].
func VerifyEvidence(in io.Reader, file string, g *ledger.Genesis) (*proof.Evidence, error) {
	return records.VerifyEvidence(in, file, g)
}

// VerifyRevelation is [registry.VerifyRevelation].
func VerifyRevelation(in io.Reader, published *ledger.Hash) (Verified, error) {
	return registry.VerifyRevelation(in, published)
}

// VouchedIn is [health.VouchedIn].
func VouchedIn(l *livecount.Ledger, now time.Time, witness time.Duration) *Vouched {
	return health.VouchedIn(l, now, witness)
}

// WarningsError is [health.WarningsError].
func WarningsError(all []Warning) error { return health.WarningsError(all) }

// WarningsOf is [health.WarningsOf].
func WarningsOf(ctx context.Context, held *store.Store, own *ledger.Origin, s *Status, audits *Audits, now time.Time) []Warning {
	return health.WarningsOf(ctx, held, own, s, audits, now)
}

// Why is [explain.Why].
func Why(err error) string { return explain.Why(err) }

// WriteArchive is [ballots.WriteArchive].
func WriteArchive(ctx context.Context, e Elections, q BallotQuestion, p Progress, to io.Writer) error {
	return ballots.WriteArchive(ctx, e, q, p, to)
}

// WriteTables is [ballots.WriteTables].
func WriteTables(ctx context.Context, e Elections, q BallotQuestion, dir string, force bool, p Progress) ([]string, error) {
	return ballots.WriteTables(ctx, e, q, dir, force, p)
}

// WriteVoters is [registry.WriteVoters].
func WriteVoters(to io.Writer, voters []NamedVoter) error { return registry.WriteVoters(to, voters) }
