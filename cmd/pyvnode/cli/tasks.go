package cli

import (
	"strings"
	"unicode"

	"pyvnode/node/base/problem"
	"pyvnode/node/maintenance/service"
)

// commands maps each task to its command line. Upper-case words are placeholders for the task's
// arguments, in order.
var commands = map[problem.Task]string{
	problem.Audit:            "audit",
	problem.BackUp:           "backup DIR",
	problem.CompareLedgers:   "diff A B",
	problem.CreateIdentity:   "identity --create",
	problem.BeginBackup:      "backup DIR --new",
	problem.ChooseBackupKey:  "run --backup-recipients KEY",
	problem.ListBackups:      "backup DIR --list",
	problem.RestoreBackup:    "restore DIR",
	problem.RestoreStore:     "restore DIR --only STORE",
	problem.DismissRestore:   "restore --dismiss",
	problem.AddFile:          "file add FILE",
	problem.EraseFiles:       "file erase --pending",
	problem.KeepFile:         "file keep ID",
	problem.ListFiles:        "file list",
	problem.ListPrivate:      "file list --records",
	problem.SaveFileReceipt:  "file receipt ID",
	problem.ExportEntries:    "export --raw --output FILE",
	problem.ImportFile:       "import FILE",
	problem.InstallService:   "service install",
	problem.Invite:           "invite",
	problem.JoinNetwork:      "network join FILE",
	problem.OpenConsole:      "open",
	problem.PrintService:     "service print",
	problem.ReadManual:       "help TOPIC",
	problem.ResumeMail:       "mail resume",
	problem.RunNode:          "run --data DIR",
	problem.RunRelay:         "relay",
	problem.SaveGenesis:      "network show --document",
	problem.SetUpMail:        "mail setup --from ADDRESS",
	problem.ListObservers:    "network observer list",
	problem.ListUnconfirmed:  "network unconfirmed",
	problem.ConfirmOnlyCopy:  "confirm-only-copy",
	problem.RevokeKey:        "identity --revoke",
	problem.ShowEvidence:     "evidence show ID",
	problem.ShowEvidenceList: "evidence list",
	problem.ShowHeld:         "frontier",
	problem.ShowIdentity:     "identity",
	problem.ShowNetwork:      "network show",
	problem.ShowPeers:        "peers",
	problem.ShowStatus:       "status",
	problem.ShowStatusThere:  "status",
	problem.TestAddress:      "address --test",

	problem.ConfirmNothingLost:  "restore --nothing-lost",
	problem.DecidePersonalVotes: "legacy personal-votes ANSWER",
	problem.RebuildLedger:       "rebuild",
	problem.RebuildFromBackup:   "rebuild --backup PATH",

	problem.AcknowledgeEvidence: "evidence acknowledge ID",

	problem.CreateNextKey:    "identity --next",
	problem.FollowChange:     "network finish --follow",
	problem.AnswerInvitation: "network answer FILE",
	problem.InviteParty:      "network invite PARTY",
	problem.ShowChange:       "network status",
	problem.WithdrawAnswer:   "network withdraw --answer",
	problem.WithdrawChange:   "network withdraw",

	problem.MakeRecord:     "mint --payload JSON",
	problem.MakeRecordHard: "mint --payload JSON --strength N",
	problem.StoreRecord:    "put --kind note text=hello",
	problem.ShowRecord:     "get REF",

	problem.AllowUser:   "user enable NAME",
	problem.CreateToken: "web token NAME",
	problem.DisableUser: "user disable NAME",
	problem.EnrolUser:   "user enrol NAME",
	problem.ListTokens:  "web token list",
	problem.ListUsers:   "user list",
	problem.LetIn:       "web login NAME",
	problem.RevokeToken: "web token revoke ID",
	problem.SetPassword: "user password NAME",
	problem.SetRoles:    "user role NAME +ROLE",

	problem.CreateVault:   "vault init",
	problem.ForgetPeople:  "vault forget --ballot BALLOT",
	problem.ForgetPerson:  "vault forget ID",
	problem.RevealPerson:  "vault reveal ID",
	problem.RotateVault:   "vault rotate",
	problem.RecoverVault:  "vault recover",
	problem.SetVaultAside: "vault set-aside",
	problem.SearchVault:   "vault search",

	problem.AddItem:        "meeting add MEETING FILE",
	problem.CheckIn:        "meeting check-in MEETING VOTER",
	problem.CloseItem:      "meeting close MEETING",
	problem.ConsentMeeting: "meeting consent MEETING",
	problem.OpenItem:       "meeting open MEETING",
	problem.ShowMeeting:    "meeting status MEETING",
	problem.StartMeeting:   "meeting start MEETING",

	problem.AcceptTrustee:    "election trustee accept BALLOT",
	problem.AmendBallot:      "election amend BALLOT FILE",
	problem.AnnounceClosing:  "election closing BALLOT",
	problem.CastVote:         "election cast BALLOT VOTER OPTION",
	problem.CloseBallot:      "election close BALLOT",
	problem.CountBallot:      "election tally BALLOT",
	problem.CountTrustee:     "election trustee count BALLOT",
	problem.CountTrusteeAt:   "election trustee count BALLOT --at ENTRY",
	problem.DefineBallot:     "election define FILE",
	problem.EnterRoll:        "election roll --ballot BALLOT FILE --cards DIR",
	problem.ExportToOriginal: "election export BALLOT --original DIR",
	problem.FinishAmending:   "election amend BALLOT",
	problem.GiveProxy:        "election proxy BALLOT VOTER --holder HOLDER --output FILE",
	problem.MoveVoters:       "election move BALLOT --from DESK --to DESK",
	problem.ListBallots:      "election list",
	problem.ListVoters:       "election voters BALLOT",
	problem.MoveEnd:          "election reschedule BALLOT TIME",
	problem.OpenBallot:       "election open BALLOT",
	problem.EmailNewCard:     "mail send card BALLOT --only VOTER --address ADDRESS --replace",
	problem.ReissueCard:      "election reissue BALLOT VOTER --output FILE",
	problem.ForgetTrustee:    "election trustee forget BALLOT",
	problem.RestoreTrustee:   "election trustee restore BALLOT FILE",
	problem.ServeBallot:      "election serve BALLOT",
	problem.ShowBallot:       "election status BALLOT",
	problem.ShowBallotDraft:  "election amend BALLOT --draft",
	problem.ShowDraft:        "election define --example",
	problem.ShowEvents:       "election events BALLOT",
	problem.CertifySummary:   "election certify BALLOT",
	problem.StateResult:      "election result BALLOT --sign",
	problem.StateResultAt:    "election result BALLOT --at ENTRY --sign",
	problem.VoteInPerson:     "election proxy BALLOT VOTER --in-person --output FILE",
	problem.WithdrawVoter:    "election withdraw BALLOT VOTER",

	problem.ChallengeSlip: "election challenge BALLOT",
	problem.ChallengeVote: "vote --challenge",
	problem.MakeCard:      "card --output FILE",
	problem.ShowOptions:   "vote --dry-run",
	problem.Vote:          "vote",

	problem.AddAccount:        "book account BOOK LABEL --class CLASS --asset ASSET",
	problem.AddFund:           "book fund BOOK LABEL",
	problem.AddPledge:         "book pledge BOOK AMOUNT",
	problem.AdoptGift:         "book adopt BOOK PLACE AMOUNT",
	problem.ApproveProposal:   "book approve BOOK PROPOSAL",
	problem.BookTransaction:   "book post BOOK AMOUNT",
	problem.BringForward:      "book bring-forward BOOK",
	problem.CorrectOpening:    "book opening BOOK ACCOUNT AMOUNT",
	problem.CompareOpening:    "book compare-opening BOOK",
	problem.CreateBook:        "book create TITLE",
	problem.ListBooks:         "book list",
	problem.ListProposals:     "book proposals BOOK",
	problem.ShowCalendar:      "resource calendar RESOURCE",
	problem.PlanBook:          "book plan BOOK AMOUNT --for YEAR",
	problem.ListTemplates:     "book templates BOOK",
	problem.Propose:           "book propose BOOK AMOUNT --type TYPE",
	problem.ProposeBetween:    "book propose BOOK AMOUNT --from ACCOUNT --to ACCOUNT --fund FUND --type TYPE",
	problem.CancelEntry:       "book correct BOOK REFERENCE",
	problem.ProposeCorrection: "book propose BOOK --type correction --of REFERENCE",
	problem.ProposeRepayment:  "book propose BOOK AMOUNT --from ACCOUNT --to ACCOUNT --fund FUND --settles REFERENCE",
	problem.Repay:             "book repay BOOK AMOUNT --to ACCOUNT",
	problem.ShowBalance:       "book balance BOOK",
	problem.ShowInbox:         "book inbox BOOK",
	problem.ShowWaitingLines:  "book inbox BOOK --lines",
	problem.ShowOwed:          "book report BOOK owed",
	problem.ShowTransactions:  "book statement BOOK ACCOUNT",
	problem.UpgradeBook:       "book upgrade BOOK",
}

// CommandOf returns the command line for a task. For [problem.GiveOption] it returns only the flag,
// to be added to the command that was run.
func CommandOf(do *problem.ToDo) string {
	if do.Task == problem.GiveOption {
		return FlagOf(do.On[0], do.On[1:]...)
	}
	if do.Task == problem.RunNode && len(do.On) > 0 && service.Owns(do.On[0]) {
		return "systemctl start pyvnode"
	}

	words, on := strings.Fields("pyvnode "+commands[do.Task]), do.On
	for i, word := range words {
		if len(on) == 0 || strings.Trim(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" {
			continue
		}
		if on[0] != "" {
			words[i] = ShellQuote(on[0])
		}
		on = on[1:]
	}
	return strings.Join(words, " ")
}

// FlagOf formats a flag once for each of its values.
func FlagOf(name string, values ...string) string {
	flag := "--" + name
	if len(values) == 0 {
		return flag
	}
	all := make([]string, len(values))
	for i, value := range values {
		all[i] = flag + " " + ShellQuote(value)
	}
	return strings.Join(all, " ")
}

// ShellQuote quotes arg for a shell, if necessary.
func ShellQuote(arg string) string {
	if strings.ContainsFunc(arg, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-_./:@%+=,…", r)
	}) {
		return "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
	}
	return arg
}
