package election

import (
	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
)

// event is the compact form of an [Event].
type event struct {
	id          count.ID
	action      actionNumber
	flags       flags
	ballot      uint32 // ballot number; 0 means none
	reg         uint32 // number of the registration that this is or refers to; 0 means none
	choices     uint32 // index in Events.chosen
	before      uint32 // index plus one of the previous authorized vote for the same registration
	n           uint64 // statement number
	hash        ledger.Hash
	content     record.ContentID
	statementID ledger.Hash  // statement ID, or hash of the code on a desk's slip
	more        *eventExtras // rarely used fields
}

type eventExtras struct {
	open     *Open
	key      *OpenKey
	result   *ResultClaim
	closings []ledger.Hash
	labels   Labels
	code     Code
	text     string
	buuid    string
	replaces uint32 // number of the registration being replaced; 0 means none
	trustee  ceremony.Statement
	sealed   []byte // encrypted vote in a sealed ballot
}

type flags uint8

const (
	malformed flags = 1 << iota
	carrier         // carries a card's statement
	original        // a vote without reg, as original clients write it
	uncertain       // has labels or a buuid that must still be compared with the registration and definition
	vote            // has kind vote
	stops           // a closing that abandons an item
)

func (e *event) is(f flags) bool { return e.flags&f != 0 }

// event returns the ID used in verdicts: the statement ID for a carrier, and otherwise the entry
// hash.
func (e *event) event() ledger.Hash {
	if e.is(carrier) {
		return e.statementID
	}
	return e.hash
}

// actionNumber is the compact form of an Action.
type actionNumber uint8

const (
	doesNothing actionNumber = iota
	doesDefine
	doesServe
	doesOpen
	doesClosing
	doesShut
	doesView
	doesClose
	doesResult
	doesReschedule
	makesKey // any DKG step of a sealed ballot; doesSum and doesShare decrypt its tally
	doesSum
	doesShare
	doesRegister
	doesCast
	doesUncast
	doesWithdraw
	doesChallenge
)

var actionNumbers = map[Action]actionNumber{ActionDefine: doesDefine, ActionServe: doesServe, ActionOpen: doesOpen,
	ActionClosing: doesClosing, ActionShut: doesShut, ActionView: doesView, ActionClose: doesClose, ActionResult: doesResult, ActionReschedule: doesReschedule,
	ActionRegister: doesRegister, ActionCast: doesCast, ActionUncast: doesUncast, ActionWithdraw: doesWithdraw,
	ActionChallenge: doesChallenge, ActionKeyOffer: makesKey, ActionKeyDeal: makesKey, ActionKeyReady: makesKey,
	ActionKeyComplaint: makesKey, ActionCountSum: doesSum, ActionCountShare: doesShare}

// actions is the inverse of actionNumbers. It is ambiguous only for makesKey.
var actions = func() (all [doesChallenge + 1]Action) {
	for action, number := range actionNumbers {
		all[number] = action
	}
	return all
}()
