package api

import (
	"bufio"
	"context"
	"errors"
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
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/bootstrap"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/compare"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/web/published"
	"pyvnode/node/services/motions"
	"pyvnode/p2p/netstatus"
)

// From package [pyvnode/node], and [store.DirOptions].
type (
	Node       = node.Node
	Options    = node.Options
	DirOptions = store.DirOptions
)

// OpenForReading opens a node read-only, without creating files. If a node is running on the data
// directory, it reads a snapshot from that node. See [node.OpenForReading].
func OpenForReading(ctx context.Context, o Options) (*Node, error) {
	return node.OpenForReading(ctx, o)
}

// OpenForWriting opens a node that appends records to its own log. If the network requires proof of
// work for a new log, it computes that first and reports the hashes tried and expected to progress.
// It fails while a node runs on the directory; package [pyvnode/node/client] writes through that node.
// See [node.OpenForWriting].
func OpenForWriting(ctx context.Context, o Options, progress func(done uint64, expected float64)) (*Node, error) {
	n, err := node.OpenForWriting(ctx, o, progress)
	if errors.Is(err, durable.ErrLocked) || errors.As(err, new(*NeedsNodeError)) {
		if c, dialErr := localapi.Dial(ctx, o.Data); dialErr == nil {
			c.Close()
			return nil, &nodeRunsError{o.Data, err}
		}
	}
	return n, err
}

// nodeRunsError rewords the error of opening a running node's ledger. Callers can still test for the cause.
type nodeRunsError struct {
	data  string
	cause error
}

func (e *nodeRunsError) Error() string {
	return "a node is running on " + e.data + ": write through it with package node/client"
}

func (e *nodeRunsError) Unwrap() error { return e.cause }

// Explain implements [problem.Explained].
func (e *nodeRunsError) Explain() *Problem {
	p := Explain(e.cause)
	return problem.Because(p.Class, p.Reason, "see the tutorial: pyvnode help build-on-the-ledger")
}

// FoundNetwork creates a network from doc and initialises dir as its first node. It returns the
// genesis document and the node's origin. See [node.FoundNetwork].
func FoundNetwork(ctx context.Context, dir string, doc ledger.GenesisDoc) (*ledger.Genesis, ledger.Origin, error) {
	return node.FoundNetwork(ctx, dir, doc)
}

// From package [pyvnode/node/apps/ballots].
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
	Caveat             = ballots.Caveat
	Tally              = ballots.Tally
	TallyQuestion      = ballots.TallyQuestion
	ToldEvent          = ballots.ToldEvent
	ToldRegistration   = ballots.ToldRegistration
	Took               = ballots.ParticipationStatus
	TrusteeStatus      = ballots.TrusteeStatus
	ViewStatus         = ballots.ViewStatus
	Voter              = ballots.Voter
	VotersQuestion     = ballots.VotersQuestion
)

// From package [pyvnode/node/apps/books].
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

// From package [pyvnode/node/core/records/compare].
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

// From package [pyvnode/node/core/health].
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

// From package [pyvnode/node/base/problem].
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

// From package [pyvnode/node/frontend/web/published].
type (
	BookFlow      = published.BookFlow
	Published     = published.Published
	PublishedBook = published.PublishedBook
	PublishedGift = published.PublishedGift
	StoryEvent    = published.StoryEvent
	StoryOf       = published.StoryOf
)

// From packages [pyvnode/node/core/records] and [pyvnode/node/core/records/intake].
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
	FetchedGenesisError = bootstrap.FetchedGenesisError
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
	Wanted              = intake.PutRequest
	Writer              = intake.Writer
	WrongGenesisError   = records.WrongGenesisError
)

// From package [pyvnode/node/apps/ballots/registry].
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

// From package [pyvnode/node/apps/books/treasury] and those below it.
type (
	Acknowledged      = letters.Acknowledgement
	Claim             = taxclaim.Claim
	Donated           = letters.Statement
	DonatedGift       = donors.DonatedGift
	Giver             = letters.Giver
	Givers            = letters.MailMerge
	ImportedLine      = treasury.ImportedLine
	ImportedStatement = treasury.ImportedStatement
	Importing         = treasury.Importing
	OfPerson          = donors.Activity
	Private           = treasury.Private
	Scheme            = taxclaim.Scheme
	Treasury          = treasury.Treasury
)

// From package [pyvnode/node/apps/ballots].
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

// From package [pyvnode/node/apps/books].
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

// From package [pyvnode/node/core/records/compare].
const (
	Behind      = compare.Behind
	Disputed    = compare.Disputed
	Forked      = compare.Forked
	MaxCompared = compare.MaxCompared
	Same        = compare.Same
)

// From package [pyvnode/node/core/health].
const (
	AuditFile   = health.AuditFile
	BackupFile  = health.BackupFile
	Bad         = health.Bad
	Good        = health.Good
	MaxNotTaken = health.MaxNotTaken
	None        = health.None
	Warn        = health.Warn
)

// From package [pyvnode/node/base/problem].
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

// From packages [pyvnode/node/core/records] and [pyvnode/node/core/records/intake].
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

// HintNoLedger is the command-line hint for a data directory without a ledger.
const HintNoLedger = "name the node's directory with --data; a new node has to join a network first"

// From package [pyvnode/node/apps/ballots/registry].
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

// From package [pyvnode/node/apps/books/treasury].
const (
	LineAlike  = treasury.LineAlike
	LineBooked = treasury.LineBooked
	LineKnown  = treasury.LineKnown
	LineWrong  = treasury.LineWrong
)

// From package [pyvnode/node/core/records/compare].
var (
	ErrNoNetwork = compare.ErrNoNetwork
)

// From package [pyvnode/node/core/health].
var (
	ErrAuditing = health.ErrAuditing
)

// From package [pyvnode/node/base/problem].
var (
	ErrBusy           = problem.ErrBusy
	ErrConnectionLost = problem.ErrConnectionLost
	ErrNoConsole      = problem.ErrNoConsole
	ErrStopping       = problem.ErrStopping
)

// From package [pyvnode/node/core/records].
var (
	ErrSearching = records.ErrSearching
)

// AccusationOf summarises evidence: the accused origin, the offence and the first disputed entry.
// See [records.AccusationOf].
func AccusationOf(ev *proof.Evidence) Accusation { return records.AccusationOf(ev) }

// Audit re-verifies everything at a path: a data directory (or the node running on it), an entry
// file or a JSON lines export. See [compare.Audit].
func Audit(ctx context.Context, path string, o Auditing) (*audit.Report, error) {
	return compare.Audit(ctx, path, o)
}

// AuditError returns an error if an audit had findings, a grave fork or nothing to check.
// See [compare.AuditError].
func AuditError(path string, r *audit.Report) error { return compare.AuditError(path, r) }

// AwaitedText describes the step that a ballot is waiting for, from whom and for how long.
// See [health.AwaitedText].
func AwaitedText(a *livetally.Awaited, parties ledger.Parties, now time.Time) string {
	return health.AwaitedText(a, parties, now)
}

// CardFilesOf returns the location of a ballot's card files in a data directory.
//
// Deprecated: The console keeps card codes in the vault, so this directory no longer holds them.
// Use the command "pyvnode election cards" to write a ballot's cards.
func CardFilesOf(data string, ballot record.ContentID) CardFiles {
	return registry.CardFilesOf(data, ballot)
}

// CheckAnonymous returns an [*InputError] if a record from an original server would identify a
// voter. See [intake.CheckAnonymous].
func CheckAnonymous(kind string, packed []byte) error { return intake.CheckAnonymous(kind, packed) }

// CheckBallot finds duplicate voters and votes in a ballot. With a vault, it also finds people who
// are stored twice for that ballot. See [registry.CheckBallot].
func CheckBallot(ctx context.Context, e Elections, q BallotQuestion, v *vault.Vault, p Progress) (*BallotCheck, error) {
	return registry.CheckBallot(ctx, e, q, v, p)
}

// CheckCertificate reads a certificate from a file and verifies it using only the genesis document.
// See [ballots.CheckCertificate].
func CheckCertificate(g *ledger.Genesis, file string) (*CheckedCertificate, error) {
	return ballots.CheckCertificate(g, file)
}

// CheckForm rejects a file whose first bytes identify an unsupported format.
// See [records.CheckForm].
func CheckForm(start []byte) error { return records.CheckForm(start) }

// CheckKept rejects a record whose source stored it under a different header.
// See [records.CheckKept].
func CheckKept(keptAs string, header uuid.UUID) error { return records.CheckKept(keptAs, header) }

// CheckReceipt verifies a receipt using only the genesis document and returns what it proves.
// See [records.CheckReceipt].
func CheckReceipt(g *ledger.Genesis, raw []byte) (*Receipt, error) {
	return records.CheckReceipt(g, raw)
}

// CheckedNothing reports whether an audit was clean only because the ledger was empty.
// See [health.CheckedNothing].
func CheckedNothing(r *audit.Report) bool { return health.CheckedNothing(r) }

// Compare finds where two ledgers of one network differ, and lists up to limit missing entries.
// See [compare.Compare].
func Compare(ctx context.Context, network ledger.Hash, a Side, b Side, limit int) (*Comparison, error) {
	return compare.Compare(ctx, network, a, b, limit)
}

// Counting returns a Vouching backed by a count that the caller keeps up to date.
// See [records.Counting].
func Counting(l *livecount.Ledger) Vouching { return records.Counting(l) }

// CreateVault creates the vault in a data directory, which must contain a ledger.
// See [registry.CreateVault].
func CreateVault(ctx context.Context, data string, key vault.Key) error {
	return registry.CreateVault(ctx, data, key)
}

// DefineResource creates a resource's book and accounts, with one record each.
// See [books.DefineResource].
func DefineResource(ctx context.Context, b Books, n NewResource, p Progress) (*ResourceDefined, error) {
	return books.DefineResource(ctx, b, n, p)
}

// DetectFormat inspects the start of a file without consuming it. See [intake.DetectFormat].
func DetectFormat(in *bufio.Reader) (InputFormat, error) { return intake.DetectFormat(in) }

// DraftOf converts a definition into a draft with every field set. See [ballots.DraftOf].
func DraftOf(def *election.Definition) *BallotDraft { return ballots.DraftOf(def) }

// Empty returns the problem for an input with nothing to check or import, which must not be
// reported as success. See [problem.Empty].
func Empty(class Class, where string, what string) *Problem { return problem.Empty(class, where, what) }

// EntriesOf returns the IDs of a ballot's vault entries. See [registry.EntriesOf].
func EntriesOf(v *vault.Vault, ballot string) ([]uuid.UUID, error) {
	return registry.EntriesOf(v, ballot)
}

// ExampleDraft returns a sample draft for officers to start from. See [ballots.ExampleDraft].
func ExampleDraft() *BallotDraft { return ballots.ExampleDraft() }

// Explain converts any error to a [Problem] with a class, a reason, a message and a hint.
// See [explain.Error].
func Explain(err error) *Problem { return explain.Error(err) }

// ExportToOriginal writes ballots.pydb and voters.pydb for one desk, so that the original server's
// pyvvote can cast votes there. See [registry.ExportToOriginal].
func ExportToOriginal(ctx context.Context, e Elections, o ToOriginal, p Progress) (*ForOriginal, error) {
	return registry.ExportToOriginal(ctx, e, o, p)
}

// FetchGenesis fetches the genesis document from a running node and checks that its hash is
// network. See [bootstrap.FetchGenesis].
func FetchGenesis(ctx context.Context, from peer.AddrInfo, network *ledger.Hash) (*ledger.Genesis, error) {
	return bootstrap.FetchGenesis(ctx, from, network)
}

// HistoryOfResource returns a resource's transactions in log order. See [books.HistoryOfResource].
func HistoryOfResource(ctx context.Context, b Books, q BookQuestion, p Progress) (*ResourceHistory, error) {
	return books.HistoryOfResource(ctx, b, q, p)
}

// ImportedEntries builds the summary for an entry file. See [intake.ImportedEntries].
func ImportedEntries(sum EntrySummary, err error) Imported { return intake.ImportedEntries(sum, err) }

// IndexChain reads a chain file up to its end or the first fatal damage, which [ChainIndex.Inputs]
// reports. See [intake.IndexChain].
func IndexChain(ctx context.Context, r io.Reader) (*ChainIndex, error) {
	return intake.IndexChain(ctx, r)
}

// KeepBackup records b in the data directory as the last backup. See [health.KeepBackup].
func KeepBackup(data string, b *BackedUp) error { return health.KeepBackup(data, b) }

// LastBackup returns the last backup recorded in a data directory, or nil. See [health.LastBackup].
func LastBackup(data string) (*BackedUp, error) { return health.LastBackup(data) }

// Lasting describes in words how long a condition has lasted. See [health.Lasting].
func Lasting(since livecount.Since, now time.Time) string { return health.Lasting(since, now) }

// Lines yields each line of r as an input, using bounded memory. See [records.Lines].
func Lines(r io.Reader, kind string) iter.Seq2[Input, error] { return records.Lines(r, kind) }

// MessageOf returns an error's message on one line, flattening the result of errors.Join.
// See [problem.MessageOf].
func MessageOf(err error) string { return problem.MessageOf(err) }

// MissingLedger converts a file-not-found error to a [*NoLedgerError] and returns other errors
// unchanged. See [records.MissingLedger].
func MissingLedger(path string, err error) error { return records.MissingLedger(path, err) }

// NameOrigins parses NAME=PEERID pairs into names by origin. See [registry.NameOrigins].
func NameOrigins(texts []string) (map[ledger.Origin]string, error) {
	return registry.NameOrigins(texts)
}

// NewAudits returns the audit history of a data directory. See [health.NewAudits].
func NewAudits(dir string) *Audits { return health.NewAudits(dir) }

// NewBallotTable builds the named table: [ResultsTable], [EventsTable] or [ParticipationTable].
// See [ballots.NewBallotTable].
func NewBallotTable(ctx context.Context, e Elections, q BallotQuestion, name string, p Progress) (*BallotTable, error) {
	return ballots.NewBallotTable(ctx, e, q, name, p)
}

// NewBooks returns the [Books] of an open ledger. If w is nil, they are read-only. If follows is
// nil, the ledger is read on demand. See [books.NewBooks].
func NewBooks(r *Reader, w *Writer, follows *livebook.Books) Books {
	votes := ballots.NewOfficeReader(r, nil)
	if w == nil { // a nil *Writer would make a non-nil interface
		return motions.Check(books.NewBooks(r, nil, follows), votes)
	}
	return motions.Check(books.NewBooks(r, w, follows), votes)
}

// NewDesk returns the desk for a node. See [intake.NewDesk].
func NewDesk(s *store.Store, own ledger.Origin) *Desk { return admission.NewDesk(s, own) }

// ElectionOptions configures [NewElections]. See [ballots.ElectionOptions].
type ElectionOptions struct {
	Writer    *Writer
	Follows   *livetally.Elections
	ViewAfter time.Duration
	Acting    *sync.Mutex
}

// NewElections returns the [Elections] of an open ledger. See [ballots.NewElections].
func NewElections(r *Reader, o ElectionOptions) Elections {
	in := ballots.ElectionOptions{Follows: o.Follows, ViewAfter: o.ViewAfter, Acting: o.Acting}
	if o.Writer != nil {
		in.Writer = o.Writer
	}
	return ballots.NewElections(r, in)
}

// NewImporter returns an importer for a store. See [intake.NewImporter].
func NewImporter(s *store.Store) *Importer { return intake.NewImporter(s) }

// NewReader returns a reader for a store. See [records.NewReader].
func NewReader(s *store.Store, own *ledger.Origin) *Reader { return records.NewReader(s, own) }

// NewSearches returns a Searches that reads from r. See [records.NewSearches].
func NewSearches(r *Reader) *Searches { return records.NewSearches(r) }

// NewWriter returns a writer for records submitted by the given author. See [intake.NewWriter].
func NewWriter(g *ledger.Genesis, submit Submitter, by authority.Author) *Writer {
	return admission.NewWriter(g, submit, by)
}

// OfSource prefixes an [*InputError] with the name of its source and returns other errors
// unchanged. See [records.OfSource].
func OfSource(name string, err error) error { return records.OfSource(name, err) }

// OpenEntries opens an entry file for reading. See [intake.OpenEntries].
func OpenEntries(ctx context.Context, path string, o store.DirOptions, own *ledger.Origin, progress func(ImportProgress)) (*FileReader, error) {
	return intake.OpenEntries(ctx, path, o, own, progress)
}

// OpenEntryFile scans an entry file. See [intake.OpenEntryFile].
func OpenEntryFile(ctx context.Context, path string) (*EntryFileSide, error) {
	return intake.OpenEntryFile(ctx, path)
}

// OpenVault opens the vault in a data directory, which must contain a ledger.
// See [registry.OpenVault].
func OpenVault(ctx context.Context, data string, key vault.Key) (*vault.Vault, error) {
	return registry.OpenVault(ctx, data, key)
}

// OwnGenesis reads the genesis document of a data directory. See [records.OwnGenesis].
func OwnGenesis(dir string) (*ledger.Genesis, error) { return records.OwnGenesis(dir) }

// ParseMoment parses an RFC 3339 time or a date. See [problem.ParseMoment].
func ParseMoment(text string, endOfDay bool) (time.Time, error) {
	return problem.ParseMoment(text, endOfDay)
}

// ParseReference parses a record header (a UUID), a content ID (64 hex digits) or a position
// ("origin/seq"). See [records.ParseReference].
func ParseReference(text string) (Reference, error) { return records.ParseReference(text) }

// Participation returns every voter's participation, in order of registration.
// See [ballots.Participation].
func Participation(ctx context.Context, e Elections, q BallotQuestion, p Progress) ([]Participant, error) {
	return ballots.Participation(ctx, e, q, p)
}

// PartiesOf returns the status of this node, followed by the other named parties sorted by name.
// See [health.PartiesOf].
func PartiesOf(s *store.Store, l *livecount.Ledger, own ledger.Origin, overview *netstatus.Overview, vouched *Vouched, peers []Peer) []Party {
	return health.PartiesOf(s, l, own, overview, vouched, peers)
}

// PeerOf parses a multiaddr with a peer ID. See [compare.PeerOf].
func PeerOf(text string) *peer.AddrInfo { return compare.PeerOf(text) }

// Percent formats part/whole as a percentage, such as 66.7 %. See [problem.Percent].
func Percent(part int64, whole int64) string { return problem.Percent(part, whole) }

// PlaceOf returns the place of an entry. See [records.PlaceOf].
func PlaceOf(e *ledger.Entry) Place { return records.PlaceOf(e) }

// Plural returns n followed by the singular or plural noun. See [problem.Plural].
func Plural[N int | uint64](n N, one string, many string) string { return problem.Plural(n, one, many) }

// PluralWord returns the singular or plural noun for n. See [problem.PluralWord].
func PluralWord[N int | uint64](n N, one string, many string) string {
	return problem.PluralWord(n, one, many)
}

// Proposals lists the unbooked proposals of the named book, or of all books if name is empty.
// See [books.Proposals].
func Proposals(ctx context.Context, b Books, name string, p Progress) ([]ProposalOf, error) {
	return books.Proposals(ctx, b, name, p)
}

// Publish counts a ballot and returns its public view. See [published.Publish].
func Publish(ctx context.Context, e Elections, ballot string) (*Published, error) {
	return published.Publish(ctx, e, ballot)
}

// PublishBook returns the public view of a book. See [published.PublishBook].
func PublishBook(ctx context.Context, b Books, name string) (*PublishedBook, error) {
	return published.PublishBook(ctx, b, name)
}

// PutPeople atomically stores people in a vault under random IDs, optionally for a ballot. A person
// already stored with the same data keeps their entry. See [registry.PutPeople].
func PutPeople(ctx context.Context, v *vault.Vault, ballot string, people []vault.Person) ([]Kept, error) {
	return registry.PutPeople(ctx, v, ballot, people)
}

// ReadBallotDraft parses a draft in JSON, or a ballot of the original server's programs in JSON or
// packed form. See [ballots.ReadBallotDraft].
func ReadBallotDraft(text []byte) (*BallotDraft, error) { return ballots.ReadBallotDraft(text) }

// ReadBallotFile parses a ballot draft, or the ballot with the given name or UUID in the original
// server's ballots.pydb. which may be empty if the file has only one ballot.
// See [registry.ReadBallotFile].
func ReadBallotFile(raw []byte, which string) (*BallotDraft, error) {
	return registry.ReadBallotFile(raw, which)
}

// ReadGenesis reads a genesis document from a file, which is either the document itself or an entry
// file. See [records.ReadGenesis].
func ReadGenesis(file string) (*ledger.Genesis, error) { return records.ReadGenesis(file) }

// ReadPeople parses people from JSON lines or from the original server's voters.pydb.
// See [registry.ReadPeople].
func ReadPeople(in io.Reader) ([]vault.Person, error) { return registry.ReadPeople(in) }

// Replaceable describes a limit on how often a vote can be replaced. See [ballots.Replaceable].
func Replaceable(limit int) string { return ballots.Replaceable(limit) }

// ResilienceOf returns how many Byzantine and offline cosigners a network's rules tolerate.
// See [health.ResilienceOf].
func ResilienceOf(r *ledger.Rules) Resilience { return health.ResilienceOf(r) }

// SameAccusation reports whether a file holds evidence against the same origin as ev.
// See [records.SameAccusation].
func SameAccusation(ev *proof.Evidence, file io.Reader) bool { return records.SameAccusation(ev, file) }

// Silent returns the cosigners that have been silent long enough to warn the operator.
// See [health.Silent].
func Silent(l *livecount.Ledger, now time.Time, witness time.Duration) []livecount.Silent {
	return health.Silent(l, now, witness)
}

// SlipOf returns the slip for a vote just cast at this node's desk, in the ballot's language.
// See [registry.SlipOf].
func SlipOf(g *ledger.Genesis, done *Acted, now time.Time) *cards.SlipOf {
	return registry.SlipOf(g, done, now)
}

// Span formats a duration in the largest unit of which it has at least two. See [ballots.Span].
func Span(d time.Duration) string { return ballots.Span(d) }

// StatusOfResource returns the current allocation of a resource. See [books.StatusOfResource].
func StatusOfResource(ctx context.Context, b Books, q BookQuestion, p Progress) (*ResourceStatus, error) {
	return books.StatusOfResource(ctx, b, q, p)
}

// SubmitTo adapts the Submit method of a store or network to a [Submitter]. See [intake.SubmitTo].
func SubmitTo(submit func(context.Context, ...*ledger.Draft) (store.Pending, error)) Submitter {
	return intake.SubmitTo(submit)
}

// SumUnbooked totals the gifts in an inbox by currency. See [books.SumUnbooked].
func SumUnbooked(inbox []BookIncoming) []UnbookedGifts { return books.SumUnbooked(inbox) }

// Tenths returns part/whole in tenths of a percent, rounding halves up. See [problem.Tenths].
func Tenths(part int64, whole int64) int64 { return problem.Tenths(part, whole) }

// VaultEntryOf returns the displayable form of a vault entry, with its commitment.
// See [registry.VaultEntryOf].
func VaultEntryOf(v *vault.Vault, e vault.Entry) VaultEntry { return registry.VaultEntryOf(v, e) }

// VerifyEvidence reads binary or base64 evidence and verifies it using only the genesis document.
// See [records.VerifyEvidence].
func VerifyEvidence(in io.Reader, file string, g *ledger.Genesis) (*proof.Evidence, error) {
	return records.VerifyEvidence(in, file, g)
}

// VerifyRevelation verifies a revealed vault entry against its published commitment. If published
// is nil, the caller must compare the commitment. See [registry.VerifyRevelation].
func VerifyRevelation(in io.Reader, published *ledger.Hash) (Verified, error) {
	return registry.VerifyRevelation(in, published)
}

// VouchedIn reports how much of a ledger is confirmed, or returns nil if the network has no
// cosigners. witness is the witness interval. See [health.VouchedIn].
func VouchedIn(l *livecount.Ledger, now time.Time, witness time.Duration) *Vouched {
	return health.VouchedIn(l, now, witness)
}

// WarningsError returns an error if there are any warnings. See [health.WarningsError].
func WarningsError(all []Warning) error { return health.WarningsError(all) }

// WarningsOf returns a running node's warnings, the most serious first. own is nil if the node has
// no key. See [health.WarningsOf].
func WarningsOf(ctx context.Context, held *store.Store, own *ledger.Origin, s *Status, audits *Audits, now time.Time) []Warning {
	return health.WarningsOf(ctx, held, own, s, audits, now)
}

// Why formats an error about one record as "reason: detail", without repeating the reason.
// See [explain.Why].
func Why(err error) string { return explain.Why(err) }

// WriteArchive writes the archive of a secret ballot whose tally is decrypted.
// See [ballots.WriteArchive].
func WriteArchive(ctx context.Context, e Elections, q BallotQuestion, p Progress, to io.Writer) error {
	return ballots.WriteArchive(ctx, e, q, p, to)
}

// WriteTables exports a ballot's result, events and participation to dir as CSV (see package sheet)
// and JSON, and returns the paths. See [ballots.WriteTables].
func WriteTables(ctx context.Context, e Elections, q BallotQuestion, dir string, force bool, p Progress) ([]string, error) {
	return ballots.WriteTables(ctx, e, q, dir, force, p)
}

// WriteVoters writes a list of voters as CSV. See [registry.WriteVoters].
func WriteVoters(to io.Writer, voters []NamedVoter) error { return registry.WriteVoters(to, voters) }
