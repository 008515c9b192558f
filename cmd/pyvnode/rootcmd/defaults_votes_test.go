package rootcmd

const (
	defineVote    = "election define --title Roof --motion --zone UTC"
	defineMeeting = "meeting define --title AGM --zone UTC"
	roofDraft     = `"title": "Roof", "questions": [{"text": "Roof", "motion": true}]`

	unlock      = " --passphrase-file {dir}/passphrase"
	createVault = "vault init" + unlock
	listMembers = "members list" + unlock
	registerAda = "election roll {dir}/ada.csv --ballot Roof --cards {dir}/cards" + unlock
)

var meetingWithItem = []string{
	createVault,
	defineMeeting + " --none-secret",
	"election roll {dir}/ada.csv --ballot AGM --cards {dir}/cards" + unlock,
	"meeting add AGM --title Roof --motion",
	"meeting start AGM",
	"meeting check-in AGM Ada --names" + unlock,
}

// A browser fills in its time zone, so the other front ends name one.
var voteActions = []action{{
	name:    "define a vote",
	command: defineVote,
	route:   "elections", request: `{"action": "define", "draft": {` + roofDraft + `, "zone": "UTC"}}`,
	form: "/votes/new?kind=motion", typed: []string{"title", "Roof", "zone", "UTC", "save", "yes", "publish", "yes"},
}, {
	name:    "define a vote with a deadline",
	command: defineVote + " --closes 2099-01-01T20:00",
	route:   "elections", request: `{"action": "define", "draft": {` + roofDraft + `, "zone": "UTC", "closes": "2099-01-01T20:00"}}`,
	form:  "/votes/new?kind=motion",
	typed: []string{"title", "Roof", "zone", "UTC", "closes", "2099-01-01T20:00", "save", "yes", "publish", "yes"},
}, {
	name:    "amend a recorded vote",
	before:  []string{defineVote + " --recorded --late=false --closes 2099-01-01T20:00 --autoclose=false"},
	command: "election amend Roof --contact Office",
	route:   "elections",
	request: `{"action": "amend", "ballot": "Roof", "draft": {` + roofDraft + `, "zone": "UTC", "closes": "2099-01-01T20:00", "contact": "Office"}}`,
	form:    "/elections/{ballot}/amend", typed: []string{"contact", "Office", "save", "yes"},
}, {
	name:    "open a vote without voters",
	before:  []string{defineVote},
	command: "election open Roof",
	route:   "elections", request: `{"action": "open", "ballot": "Roof"}`,
	form:    "/elections/{ballot}/do/open",
	refused: true,
}, {
	name:    "define a meeting",
	command: defineMeeting,
	route:   "elections", request: `{"action": "define", "draft": {"title": "AGM", "zone": "UTC", "meeting": {}}}`,
	form: "/meetings/new", typed: []string{"title", "AGM", "zone", "UTC", "publish", "yes"},
}, {
	name:    "add an item",
	before:  []string{defineMeeting},
	command: "meeting add AGM --title Roof --motion",
	route:   "meetings/AGM", request: `{"action": "add", "drafts": [{` + roofDraft + `}]}`,
	form: "/elections/{ballot}/agenda/item", typed: []string{"title", "Roof", "save", "yes"},
	stored: []string{"meeting status AGM"},
}, {
	name:    "add an item to a meeting without trustees",
	before:  []string{defineMeeting + " --none-secret"},
	command: "meeting add AGM --title Roof --motion",
	route:   "meetings/AGM", request: `{"action": "add", "drafts": [{` + roofDraft + `}]}`,
	form: "/elections/{ballot}/agenda/item", typed: []string{"title", "Roof", "save", "yes"},
	stored: []string{"meeting status AGM"},
}, {
	name:    "extend a vote that closes by itself",
	before:  []string{defineVote + " --recorded --closes 2099-01-01T20:00"},
	command: "election reschedule Roof 2099-02-01T20:00",
	route:   "elections", request: `{"action": "reschedule", "ballot": "Roof", "closes": "2099-02-01T20:00"}`,
	form: "/elections/{ballot}", to: []string{"/elections/{ballot}/do/reschedule"}, typed: []string{"closes", "2099-02-01T20:00"},
}, {
	name:    "extend a vote that its officer closes",
	before:  []string{defineVote + " --recorded --closes 2099-01-01T20:00 --autoclose=false"},
	command: "election reschedule Roof 2099-02-01T20:00",
	route:   "elections", request: `{"action": "reschedule", "ballot": "Roof", "closes": "2099-02-01T20:00"}`,
	form: "/elections/{ballot}", to: []string{"/elections/{ballot}/do/reschedule"}, typed: []string{"closes", "2099-02-01T20:00"},
}, {
	name:    "register a list",
	before:  []string{createVault, defineVote},
	command: registerAda,
	form:    "/elections/{ballot}/list", upload: "ada.csv",
	to:     []string{"/elections/{ballot}/list", "/elections/{ballot}/list/enter"},
	stored: []string{"export", listMembers},
}, {
	name:    "register a list with a lapsed member",
	before:  []string{createVault, defineVote},
	command: "election roll {dir}/lapsed.csv --ballot Roof --cards {dir}/cards" + unlock,
	form:    "/elections/{ballot}/list", upload: "lapsed.csv",
	to:      []string{"/elections/{ballot}/list", "/elections/{ballot}/list/enter"},
	refused: true,
}, {
	name:    "import members",
	before:  []string{createVault},
	command: "members import {dir}/ada.csv" + unlock,
	form:    "/members/import", upload: "ada.csv",
	to:     []string{"/members/import", "/members/import"},
	stored: []string{listMembers},
}, {
	name:    "import a list that lacks a member",
	before:  []string{createVault, "members import {dir}/ada.csv" + unlock},
	command: "members import {dir}/ben.csv" + unlock,
	form:    "/members/import", upload: "ben.csv",
	to:      []string{"/members/import", "/members/import"},
	stored:  []string{listMembers},
	refused: true,
}, {
	name:    "open an item",
	before:  meetingWithItem,
	command: "meeting open AGM",
	route:   "meetings/AGM", request: `{"action": "open"}`,
	form: "/elections/{ballot}/chair", to: []string{"/elections/{ballot}/chair"}, typed: []string{"action", "open"},
}}
