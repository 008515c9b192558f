package console

// helpSections maps each page to the section of the manual that its Help link opens.
var helpSections = map[string]string{
	// Logging in, and pages that belong to no subject
	"welcome":  "first-start#2-choose-how-you-will-log-in",
	"start":    "first-start#3-name-your-organisation",
	"login":    "use-the-console#if-somebody-cannot-log-in",
	"code":     "use-the-console#if-somebody-cannot-log-in",
	"onetime":  "use-the-console#if-somebody-cannot-log-in",
	"reauth":   "users#second-factors",
	"relogin":  "users#second-factors",
	"role":     "users#roles",
	"error":    "troubleshooting",
	"step":     "manual",
	"overview": "manual",
	"practice": "manual",
	"find":     "use-the-console#the-pages",

	// Files
	"files": "share-files",

	// Votes
	"votes":   "vote-on-one-laptop",
	"ballot":  "vote-on-one-laptop",
	"define":  "vote-on-one-laptop#2-write-the-questions",
	"review":  "vote-on-one-laptop#2-write-the-questions",
	"list":    "vote-on-one-laptop#3-add-the-members",
	"add":     "voting-problems#cards-and-members",
	"cards":   "vote-on-one-laptop#5-give-out-the-cards",
	"count":   "vote-on-one-laptop#7-publish-the-result",
	"roll":    "ballots#the-roll",
	"checks":  "ballots#doubtful-voters",
	"desk":    "ballots#other-ways-to-vote",
	"move":    "ballots#other-ways-to-vote",
	"voter":   "voting-problems#cards-and-members",
	"keypart": "ballots#secret-ballots",
	"address": "vote-from-home",
	"mailbox": "email-the-cards#1-connect-your-mailbox",
	"mailing": "email-the-cards#2-check-the-email-and-send-it",

	// Meetings
	"newmeeting": "hold-a-meeting#1-prepare-the-meeting",
	"agenda":     "hold-a-meeting#1-prepare-the-meeting",
	"attendance": "hold-a-meeting#3-check-members-in",
	"chair":      "hold-a-meeting#4-chair-the-votes",
	"minutes":    "hold-a-meeting#5-sign-the-minutes",

	// Members and private details
	"members":      "users#the-member-list",
	"member":       "users#the-member-list",
	"memberimport": "vote-on-one-laptop#3-add-the-members",
	"voters":       "private-details",
	"unlock":       "private-details",
	"passphrase":   "private-details",
	"recover":      "private-details#prepare-for-a-lost-passphrase",
	"recoverykey":  "private-details#prepare-for-a-lost-passphrase",
	"person":       "private-details#erase-details",
	"bookcopy":     "private-details#hand-over-to-the-next-treasurer",

	// Books
	"books":       "start-a-book",
	"newbook":     "start-a-book#1-create-the-book",
	"accounts":    "start-a-book#2-add-funds-and-accounts",
	"newentry":    "start-a-book#3-type-in-a-donation-or-a-payment",
	"entry":       "start-a-book#3-type-in-a-donation-or-a-payment",
	"transaction": "start-a-book#correct-a-mistake",
	"book":        "each-month",
	"bank":        "each-month#2-import-it",
	"register":    "each-month#3-say-what-each-line-is",
	"waiting":     "each-month#3-say-what-each-line-is",
	"reconcile":   "each-month#4-reconcile",
	"inbox":       "each-month#5-look-at-to-do",
	"rules":       "statements#rules",
	"report":      "books#reports",
	"stationery":  "each-year#3-write-to-your-donors",
	"export":      "each-year#4-have-the-accounts-examined",

	// The network
	"network":     "use-the-console#the-network-page",
	"setup":       "first-start#set-up-with-other-organisations",
	"invitation":  "first-start#set-up-with-other-organisations",
	"invited":     "first-start#set-up-with-other-organisations",
	"invite":      "joining#join-a-network",
	"parties":     "change-the-parties",
	"earlier":     "parties#reading-after-a-change",
	"unconfirmed": "parties#what-a-change-ends",
	"opening":     "books#after-a-change-of-parties",
	"readers":     "private-networks",
	"observers":   "private-networks#admit-an-observer",
	"stolenkey":   "emergencies#a-stolen-key",
	"moved":       "restore-and-repair#move-to-a-new-computer",
	"onlycopy":    "restore-and-repair#the-wait-after-a-restore",

	// Records and audits
	"records": "use-the-console#the-pages",
	"search":  "use-the-console#the-pages",
	"live":    "use-the-console#the-pages",
	"record":  "assurances#records-and-audits",
	"audit":   "assurances#records-and-audits",
	"recount": "assurances#votes-and-results",

	// Administration
	"administration": "use-the-console#add-a-user",
	"account":        "users#names-and-passwords",
	"enrolment":      "users#second-factors",
	"userfiles":      "moving-over#original-clients",
	"backup":         "make-backups",
	"restored":       "restore-and-repair#after-a-restore",
	"stop":           "install#start-and-stop",
}
