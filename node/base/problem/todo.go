package problem

import "strings"

// Task is an action that a user can take to fix a problem or as a next step. The front ends resolve
// it: the command line has a command for every task, and the console has a page for some.
type Task string

// GiveOption means repeating the request with an option. Its arguments are the option's name and,
// if any, its value. The command line shows the flag of that name, and a page shows only the hint.
const GiveOption Task = "give-option"

// Tasks for node operators. Comments describe a task's arguments, unless they clarify the task
// itself.
const (
	Audit            Task = "audit"
	BackUp           Task = "back-up"
	CompareLedgers   Task = "compare-ledgers"
	ConfirmOnlyCopy  Task = "confirm-only-copy"
	CreateIdentity   Task = "create-identity"
	ListBackups      Task = "list-backups"
	RestoreBackup    Task = "restore-backup"
	RestoreStore     Task = "restore-store"
	DismissRestore   Task = "dismiss-restore"
	ExportEntries    Task = "export-entries"
	ImportFile       Task = "import-file" // the file
	InstallService   Task = "install-service"
	Invite           Task = "invite"
	JoinNetwork      Task = "join-network"
	OpenConsole      Task = "open-console"
	PrintService     Task = "print-service"
	ReadManual       Task = "read-manual" // the topic
	ResumeMail       Task = "resume-mail"
	RunNode          Task = "run-node"     // the data directory
	RunRelay         Task = "run-relay"    // on a server with a public address
	SaveGenesis      Task = "save-genesis" // extracts the genesis document from the ledger
	SetUpMail        Task = "set-up-mail"
	ListObservers    Task = "list-observers"
	ListUnconfirmed  Task = "list-unconfirmed"
	RevokeKey        Task = "revoke-key"
	ShowEvidence     Task = "show-evidence" // the ID
	ShowEvidenceList Task = "show-evidence-list"
	ShowHeld         Task = "show-held" // shows how much of each log is stored
	ShowIdentity     Task = "show-identity"
	ShowNetwork      Task = "show-network"
	ShowPeers        Task = "show-peers"
	ShowStatus       Task = "show-status"
	ShowStatusThere  Task = "show-status-there" // on another node, by its operator
	TestAddress      Task = "test-address"

	ConfirmNothingLost  Task = "confirm-nothing-lost"
	DecidePersonalVotes Task = "decide-personal-votes"
	RebuildLedger       Task = "rebuild-ledger"
	ChooseBackupKey     Task = "choose-backup-key"
	BeginBackup         Task = "begin-backup"
	RebuildFromBackup   Task = "rebuild-from-backup"
	AcknowledgeEvidence Task = "acknowledge-evidence" // the ID
)

// Tasks for files.
const (
	AddFile         Task = "add-file" // the file
	EraseFiles      Task = "erase-files"
	KeepFile        Task = "keep-file" // its ID
	ListFiles       Task = "list-files"
	ListPrivate     Task = "list-private"
	SaveFileReceipt Task = "save-file-receipt" // the file's ID
)

// Tasks for changing a network's parties.
const (
	CreateNextKey    Task = "create-next-key"
	FollowChange     Task = "follow-change"
	AnswerInvitation Task = "answer-invitation"
	InviteParty      Task = "invite-party" // the party
	ShowChange       Task = "show-change"
	WithdrawAnswer   Task = "withdraw-answer"
	WithdrawChange   Task = "withdraw-change"
)

// Tasks for records.
const (
	MakeRecord     Task = "make-record"
	MakeRecordHard Task = "make-record-hard" // with more proof of work
	StoreRecord    Task = "store-record"
	ShowRecord     Task = "show-record" // the entry's position
)

// Tasks for users.
const (
	AllowUser   Task = "allow-user" // the user name, as for all these tasks
	CreateToken Task = "create-token"
	DisableUser Task = "disable-user"
	EnrolUser   Task = "enrol-user"
	ListTokens  Task = "list-tokens"
	ListUsers   Task = "list-users"
	LetIn       Task = "let-in"
	RevokeToken Task = "revoke-token" // the ID
	SetPassword Task = "set-password"
	SetRoles    Task = "set-roles"
)

// Tasks for the vault.
const (
	CreateVault   Task = "create-vault"
	ForgetPeople  Task = "forget-people" // the finished ballot
	ForgetPerson  Task = "forget-person" // the entry ID
	RevealPerson  Task = "reveal-person" // the entry ID
	RotateVault   Task = "rotate-vault"
	RecoverVault  Task = "recover-vault"
	SetVaultAside Task = "set-vault-aside"
	SearchVault   Task = "search-vault"
)

// Tasks for ballots. The first argument is the ballot.
const (
	AcceptTrustee    Task = "accept-trustee" // like all trustee tasks, for secret ballots only
	AmendBallot      Task = "amend-ballot"
	AnnounceClosing  Task = "announce-closing"
	CastVote         Task = "cast-vote"
	CloseBallot      Task = "close-ballot"
	CountBallot      Task = "count-ballot"
	CountTrustee     Task = "count-trustee"
	CountTrusteeAt   Task = "count-trustee-at" // the entry up to which votes are counted
	DefineBallot     Task = "define-ballot"
	EnterRoll        Task = "enter-roll"
	GiveProxy        Task = "give-proxy" // the voter
	MoveVoters       Task = "move-voters"
	ExportToOriginal Task = "export-to-original"
	FinishAmending   Task = "finish-amending"
	ListBallots      Task = "list-ballots"
	ListVoters       Task = "list-voters"
	MoveEnd          Task = "move-end"
	OpenBallot       Task = "open-ballot"
	EmailNewCard     Task = "email-new-card" // the voter
	ReissueCard      Task = "reissue-card"   // the voter
	ForgetTrustee    Task = "forget-trustee"
	RestoreTrustee   Task = "restore-trustee"
	ServeBallot      Task = "serve-ballot"
	ShowBallot       Task = "show-ballot"
	ShowBallotDraft  Task = "show-ballot-draft"
	ShowDraft        Task = "show-draft"
	ShowEvents       Task = "show-events"
	CertifySummary   Task = "certify-summary"
	StateResult      Task = "state-result"
	StateResultAt    Task = "state-result-at" // the entry that was counted
	VoteInPerson     Task = "vote-in-person"  // the voter, whose vote a proxy holds
	WithdrawVoter    Task = "withdraw-voter"  // the voter
)

// Tasks for meetings. The first argument is the meeting.
const (
	AddItem        Task = "add-item"
	CheckIn        Task = "check-in"
	CloseItem      Task = "close-item"
	ConsentMeeting Task = "consent-meeting"
	OpenItem       Task = "open-item"
	ShowMeeting    Task = "show-meeting"
	StartMeeting   Task = "start-meeting"
)

// Tasks for voters with a card or a desk slip.
const (
	ChallengeSlip Task = "challenge-slip" // the ballot
	ChallengeVote Task = "challenge-vote"
	MakeCard      Task = "make-card"
	ShowOptions   Task = "show-options"
	Vote          Task = "vote"
)

// Tasks for books. The first argument is the book.
const (
	AddAccount        Task = "add-account" // the account's class and asset
	AddFund           Task = "add-fund"
	AddPledge         Task = "add-pledge"
	AdoptGift         Task = "adopt-gift"       // the entry's position
	ApproveProposal   Task = "approve-proposal" // the proposal
	BookTransaction   Task = "book-transaction"
	BringForward      Task = "bring-forward" // a book of the predecessor network
	CompareOpening    Task = "compare-opening"
	CorrectOpening    Task = "correct-opening" // the account
	CreateBook        Task = "create-book"
	ListBooks         Task = "list-books"
	ShowCalendar      Task = "show-calendar"
	PlanBook          Task = "plan-book"
	ListTemplates     Task = "list-templates"
	ListProposals     Task = "list-proposals"
	Propose           Task = "propose"            // the transaction type
	ProposeBetween    Task = "propose-between"    // the amount, both accounts, the fund and the transaction type
	CancelEntry       Task = "cancel-entry"       // its reference
	ProposeCorrection Task = "propose-correction" // the reference of the entry to cancel
	ProposeRepayment  Task = "propose-repayment"  // the amount, both accounts, the fund and the debt's reference
	Repay             Task = "repay"              // the amount and the debt's account
	ShowBalance       Task = "show-balance"
	ShowInbox         Task = "show-inbox"
	ShowWaitingLines  Task = "show-waiting-lines"
	ShowOwed          Task = "show-owed"
	ShowTransactions  Task = "show-transactions"
	UpgradeBook       Task = "upgrade-book"
)

// ToDo is a task with its arguments, such as a ballot. Empty or missing arguments are left for the
// user to fill in.
type ToDo struct {
	Task Task     `json:"task"`
	On   []string `json:"on,omitempty"`
}

// Do returns a ToDo for a task and its arguments.
func Do(t Task, on ...string) *ToDo { return &ToDo{t, on} }

// Commands maps a task to its command line. A nil Commands knows no commands.
type Commands func(*ToDo) string

// Line returns the command line for a task, or "" if c is nil.
func (c Commands) Line(t Task, on ...string) string {
	if c == nil {
		return ""
	}
	return c(Do(t, on...))
}

// Hint appends the command for a task to a hint.
func (c Commands) Hint(hint string, do *ToDo) string {
	if c == nil || do == nil {
		return hint
	}
	return strings.TrimSuffix(hint, ".") + ": " + c(do)
}

// Try attaches a task to the hint.
func (p *Problem) Try(t Task, on ...string) *Problem {
	p.ToDo = Do(t, on...)
	return p
}

// With returns a copy of the problem with the task's command appended to its hint.
func (p Problem) With(c Commands) *Problem {
	if c != nil {
		p.Hint, p.ToDo = c.Hint(p.Hint, p.ToDo), nil
	}
	return &p
}

// Try attaches a task to the hint.
func (e *RefusedError) Try(t Task, on ...string) *RefusedError {
	e.ToDo = Do(t, on...)
	return e
}
