package api

import (
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
	"pyvnode/legacy/chainfile"
	"pyvnode/legacy/dataroot"
	"pyvnode/legacy/wire"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/core/original"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/web/published"
	"pyvnode/p2p/netstatus"
)

// The types in this file appear in the signatures, fields and methods of those in api.go. The aliases
// let callers name them without importing an internal package.

// From package [pyvnode/ledger/book/livebook].
type (
	LiveBooks = livebook.Books
)

// From package [pyvnode/ledger/count/livecount].
type (
	EntryStatus     = livecount.EntryStatus
	LiveLedger      = livecount.Ledger
	SilentCosigner  = livecount.Silent
	VouchingAhead   = livecount.Ahead
	VouchingAlarm   = livecount.Alarm
	VouchingHaste   = livecount.Haste
	VouchingOptions = livecount.Options
	VouchingSince   = livecount.Since
)

// From package [pyvnode/ledger/election/livetally].
type (
	AwaitedStep         = livetally.Awaited
	BallotAuthenticity  = livetally.Authenticity
	BallotProgress      = livetally.Course
	DeskProgress        = livetally.DeskCourse
	LiveBallot          = livetally.Ballot
	LiveElectionOptions = livetally.Options
	LiveElections       = livetally.Elections
	NamedSum            = livetally.NamedSum
	VoteOutlook         = livetally.Outlook
	LiveMovedEnd        = livetally.MovedEnd
	SignatureCache      = livetally.Checked
	VoteSafety          = livetally.Safety
)

// From package [pyvnode/ledger/election/ranked].
type (
	RankedAction = ranked.Action
	RankedBallot = ranked.Ballot
	RankedRule   = ranked.Rule
)

// From package [pyvnode/ledger/sealed].
type (
	SealedArchive         = sealed.Archive
	SealedCeremony        = sealed.Ceremony
	SealedComplaint       = sealed.Complaint
	SealedDeal            = sealed.Deal
	SealedElection        = sealed.Election
	SealedKey             = sealed.Key
	SealedOffer           = sealed.Offer
	SealedOpening         = sealed.Opening
	SealedPoint           = sealed.Point
	SealedProof           = sealed.Proof
	SealedQuestion        = sealed.Question
	SealedScalar          = sealed.Scalar
	SealedShare           = sealed.Share
	SealedSignedMessage   = sealed.SignedMessage
	SealedSum             = sealed.Sum
	SealedTotals          = sealed.Totals
	SealedVerificationKey = sealed.VerificationKey
	SealedVoter           = sealed.Voter
)

// From package [pyvnode/ledger/sealed/ceremony].
type (
	CeremonyBallot     = ceremony.Ballot
	CeremonyCountStage = ceremony.CountStage
	CeremonyCountState = ceremony.CountState
	CeremonyHeld       = ceremony.Held
	CeremonyKeyState   = ceremony.KeyState
	CeremonyProblem    = ceremony.Problem
	CeremonyRecord     = ceremony.Record
	CeremonyStage      = ceremony.Stage
	CeremonyStatement  = ceremony.Statement
)

// From package [pyvnode/ledger/store].
type (
	Datastore           = store.Datastore
	DoubleCitationError = store.DoubleCitationError
	Store               = store.Store
	StoreAck            = store.Ack
	StoreAppended       = store.Appended
	StoreCommit         = store.Commit
	StoreDelivery       = store.Delivery
	StoreDiskStats      = pebbledb.Stats
	StoreHeld           = store.Held
	StoreHeldEntry      = store.HeldEntry
	StoreLogInfo        = store.LogInfo
	StoreMerge          = store.Merge
	StoreOptions        = store.Options
	StoreOwnLog         = store.OwnLog
	StorePending        = store.Pending
	StorePipeline       = store.Pipeline
	StorePrepared       = store.Prepared
	StoreRecovery       = store.Recovery
	StoreRef            = store.Ref
	StoreResult         = store.Result
	StoreRoute          = store.Route
	StoreSignatures     = store.Signatures
	StoreSnapshot       = store.Snapshot
	StoreSoundness      = store.Soundness
	StoreSpace          = store.Space
	StoreTimeSpan       = store.TimeSpan
	StoreTimed          = store.Timed
	StoreWatermark      = store.Watermark
	StoredEntry         = store.Stored
)

// From package [pyvnode/ledger/store/raw].
type (
	StorePair = raw.Pair
)

// From package [pyvnode/legacy/chainfile].
type (
	ChainFileWriter = chainfile.Writer
)

// From package [pyvnode/legacy/dataroot].
type (
	DataRootBuilder      = dataroot.Builder
	DataRootChainBuilder = dataroot.ChainBuilder
	DataRootFinding      = dataroot.Finding
	DataRootReason       = dataroot.Reason
	DataRootSecret       = dataroot.Secret
	DataRootUser         = dataroot.User
)

// From package [pyvnode/legacy/wire].
type (
	WireKeyID      = wire.KeyID
	WirePrivateKey = wire.PrivateKey
	WirePublicKey  = wire.PublicKey
)

// From package [pyvnode/node/base/access/authority].
type (
	Author = authority.Author
)

// From package [pyvnode/node/base/access/journal].
type (
	Journal      = journal.Journal
	JournalEntry = journal.Entry
	JournalQuery = journal.Query
	JournalWay   = journal.Way
)

// From package [pyvnode/node/base/access/users].
type (
	FirstUser      = users.First
	ImportedUser   = users.Imported
	User           = users.User
	UserAccounts   = users.Accounts
	UserEnrolment  = users.Enrolment
	UserFlags      = users.Flags
	UserLegacyHash = users.LegacyHash
	UserRoles      = users.Roles
	UserRule       = users.Rule
	UserToken      = users.Token
)

// From package [pyvnode/node/apps/ballots].
type (
	BallotAmendment   = ballots.Amendment
	BallotChange      = ballots.Change
	BallotChangeKind  = ballots.Changed
	DraftMeeting      = ballots.DraftMeeting
	ItemFacts         = ballots.ItemFacts
	ResultFigures     = ballots.Figures
	MotionAnswers     = ballots.MotionAnswers
	OptionFigures     = ballots.OptionFigures
	Turnout           = ballots.Turnout
	BallotMovedEnd    = ballots.MovedEnd
	TrusteeState      = ballots.TrusteeState
	TieBreak          = ballots.TieBreak
	RecordedDecision  = ballots.RecordedDecision
	DecisionState     = ballots.DecisionState
	Ranking           = ballots.Ranking
	LiveDecision      = livetally.Decision
	LiveCertification = livetally.Certification
	LiveSummary       = livetally.Summary
)

// From package [pyvnode/node/apps/ballots/cards].
type (
	CardCode     = cards.Held
	CardLayout   = cards.Layout
	CardAbout    = cards.About
	CardParty    = cards.Party
	CardQuestion = cards.Question
	CardReminder = cards.Reminder
	CardVoter    = cards.Voter
	Slip         = cards.SlipOf
)

// From package [pyvnode/node/apps/ballots/registry].
type (
	Printout       = registry.Printout
	MovedVoters    = registry.Moved
	Proxies        = registry.Proxies
	Proxy          = registry.Proxy
	Reminders      = registry.Reminders
	RefreshedCards = registry.Refreshed
	VoterMove      = registry.Moving
)

// From package [pyvnode/node/apps/ballots/roll].
type (
	RollColumn        = roll.Column
	RollFinding       = roll.Finding
	RollFindingReason = roll.FindingReason
	RollOptions       = roll.Options
	RollWeighing      = roll.Weighing
)

// From package [pyvnode/node/apps/books].
type (
	AnnualAccounts  = books.AnnualAccounts
	AnnualLine      = books.AnnualLine
	BatchedAct      = books.BatchedAct
	CitedAmount     = books.CitedAmount
	CitedMotion     = books.CitedMotion
	Motion          = books.Motion
	MotionState     = books.MotionState
	NewCitation     = books.NewCitation
	NewPayout       = books.NewPayout
	OverdueMoney    = books.OverdueMoney
	PayoutStatus    = books.PayoutStatus
	BookForward     = books.BookForward
	BookEntries     = books.BookEntries
	BookEntry       = books.BookEntry
	EntryFlow       = books.Flow
	EntriesQuestion = books.EntriesQuestion
	NewAttachment   = books.NewAttachment
	NewCorrection   = books.NewCorrection
	PrivateDetails  = books.PrivateDetails
	PrivateMatches  = books.PrivateMatches
)

// From package [pyvnode/node/apps/books/bank].
type (
	BankColumn  = bank.Column
	BankLine    = bank.Line
	BankMapping = bank.Mapping
)

// DisclosureReader is from package [pyvnode/node/apps/books/disclosure].
type DisclosureReader = disclosure.Reader

// From package [pyvnode/node/apps/books/treasury] and those below it.
type (
	DonorLetter          = letters.DonorLetter
	OmittedGift          = taxclaim.OmittedGift
	DonorLetters         = letters.Mailing
	TreasuryAnswer       = treasury.Answer
	TreasuryComparedHeld = treasury.ComparedHeld
	TreasuryDonors       = donors.List
	TreasuryEntries      = reveal.Entries
	TreasuryEntry        = reveal.Entry
	TreasuryFile         = treasury.File
	TreasuryLetterhead   = letters.Letterhead
	TreasuryProposal     = reveal.Proposal
	RoleChange           = books.RoleChange
	TreasuryReceipt      = reveal.Receipt
	TreasuryGiftOf       = donors.Gift
	TreasuryHeldOff      = treasury.HeldOff
	TreasuryLineSum      = treasury.LineSum
	TreasuryPastImport   = treasury.PastImport
	TreasuryRule         = treasury.Rule
	TreasuryRules        = treasury.Rules
)

// From package [pyvnode/node/core/health].
type (
	Address            = health.Address
	AddressKind        = health.AddressKind
	AddressOffer       = health.AddressOffer
	AddressProblem     = health.AddressProblem
	AddressCertificate = health.AddressCertificate
	Connection         = health.Connection
)

// From package [pyvnode/node/core/original].
type (
	OriginalAdmin         = original.Admin
	OriginalExportOptions = original.ExportOptions
	OriginalExported      = original.Exported
)

// From package [pyvnode/node/base/problem].
type (
	ProblemCommands = problem.Commands
	ProblemOption   = problem.Option
	ProblemOptions  = problem.Options
	Task            = problem.Task
	ToDo            = problem.ToDo
)

// From package [pyvnode/node/core/records].
type (
	RecordWriter = records.Writer
)

// From package [pyvnode/node/core/records/intake].
type (
	Privacy = intake.Privacy
)

// From package [pyvnode/node/base/text/locale].
type (
	LocaleFormat = locale.Format
)

// From package [pyvnode/node/base/text/paper].
type (
	PaperExact   = paper.Exact
	PaperHead    = paper.Head
	PaperPage    = paper.Page
	PaperWords   = paper.Words
	PaperWritten = paper.Written
)

// From package [pyvnode/node/base/text/sheet].
type (
	DateOrder = sheet.DateOrder
	TextLimit = sheet.TextLimit
)

// From package [pyvnode/node/base/vault].
type (
	VaultDetails     = vault.Details
	VaultMatch       = vault.Match
	VaultOutbox      = vault.Outbox
	StoredVaultEntry = vault.Entry
	Vault            = vault.Vault
	VaultDeriver     = vault.Deriver
	VaultEntered     = vault.Entered
	VaultField       = vault.Field
	VaultKey         = vault.Key
	VaultPerson      = vault.Person
	VaultRevelation  = vault.Revelation
	VaultSalt        = vault.Salt
)

// From package [pyvnode/node/frontend/web/published].
type (
	BookMonth     = published.BookMonth
	BookMonths    = published.BookMonths
	GiftAuthority = published.Authority
	TurnoutPart   = published.TurnoutPart
)

// From package [pyvnode/p2p].
type (
	NetworkOverview = netstatus.Overview
	OfflinePeer     = netstatus.OfflineParty
	PeerArrivals    = netstatus.EntryCounts
	RelayInfo       = netstatus.RelayInfo
	PeerInfo        = netstatus.PeerInfo
	PeerUpgrade     = netstatus.Upgrade
	ReceivedEntries = netstatus.ReceivedEntries
	SigningState    = netstatus.SigningState
	SyncProgress    = netstatus.SyncProgress
)
