package files

import (
	"pyvnode/ledger"
	"pyvnode/ledger/notary"
)

// State says what this node has of a file.
type State string

// The states of a file.
const (
	Here        State = "here"         // the node has the bytes
	Unconfirmed State = "unconfirmed"  // this party's record waits for the cosigners
	Waiting     State = "waiting"      // the node has yet to fetch the bytes
	Undelivered State = "undelivered"  // the node never had the bytes, and no party can send them
	Missing     State = "missing"      // the node had the bytes, and no user erased them
	Damaged     State = "damaged"      // the bytes failed their last check
	ToErase     State = "to-erase"     // the owner or this party says erased, but the node has or had bytes
	Kept        State = "kept"         // the owner says erased, and this party has declined to
	Erased      State = "erased"       // this party says erased, or is about to
	Withdrawn   State = "withdrawn"    // the owner says erased, and the node never had the bytes
	NotRecorded State = "not-recorded" // the node has bytes, but the ledger has no record of them
	Unknown     State = "unknown"      // likewise, but the node's copy of the ledger may be incomplete
)

// item joins what the ledger and the disk have of one file.
type item struct {
	id      ledger.Hash
	own     ledger.Origin
	history // Its add is nil unless the file concerns this party.
	holding
	mayLackRecord bool // see [library.mayLackRecords]
	isKeptLocally bool // see [disk.keep]
	hasNoSource   bool // the node lacks an intact copy, and no party can send one; see [library.hasSource]
}

// isDocument reports whether the item is the document of a private record.
func (it item) isDocument() bool {
	return it.dir == PacksDir || (it.add != nil && it.add.Action == notary.Put)
}

// name names the item in a message.
func (it item) name() string {
	if it.isDocument() {
		return "the private record " + it.id.Short()
	}
	return "the file " + it.id.Short()
}

// state returns the file's state. It is empty if users need not see the file.
func (it item) state() State {
	switch {
	case it.add == nil && it.hasBytes() && it.mayLackRecord:
		return Unknown
	case it.add == nil && it.hasBytes():
		return NotRecorded
	case it.add == nil, !it.add.confirmed && !it.isOwn():
		return ""
	case it.isErasedHere() && it.hasBytes():
		return ToErase
	case it.isErasedHere():
		return Erased
	}

	wasHere := it.isOwn() || it.has(it.own, notary.Received)
	isAsked := it.isWithdrawn() && !it.isKept()
	switch {
	case isAsked && (it.hasBytes() || wasHere): // A backup may still have the bytes.
		return ToErase
	case isAsked:
		return Withdrawn
	case it.hasObject() && it.isDamaged():
		return Damaged
	case it.hasObject() && !it.add.confirmed:
		return Unconfirmed
	case it.hasObject() && it.isWithdrawn() && !it.isOwn():
		return Kept
	case it.hasObject():
		return Here
	case wasHere:
		return Missing
	case it.hasNoSource:
		return Undelivered
	}
	return Waiting
}

// isOwn reports whether this party has added a recorded file.
func (it item) isOwn() bool { return it.add.party == it.own }

// isKept reports whether this node has declined to erase the file.
func (it item) isKept() bool { return it.isKeptLocally || it.decision(it.own) == notary.Kept }

// isErasedHere reports whether this party has erased the file. Bytes that a restore has brought back are
// then locked. They are not deleted, because a thief may have signed the statement.
func (it item) isErasedHere() bool { return it.hasMarker() || it.decision(it.own) == notary.Erased }

// isTransferable reports whether the file may be fetched and served.
func (it item) isTransferable() bool { return it.isOffered() && !it.isErasedHere() }

// isWanted reports whether the file is to be fetched.
func (it item) isWanted() bool { return it.isTransferable() && !it.isIntact() && !it.hasNoSource }

// isDamaged reports whether the object of a recorded file is known to be wrong.
func (it item) isDamaged() bool { return it.damaged || it.size != it.add.Size }

// isIntact reports whether the node has a recorded file, and knows of no damage to it.
func (it item) isIntact() bool { return it.hasObject() && !it.isDamaged() }

// missingClaim returns the claim that the disk justifies and the node's log lacks, or "". An owner does not wait
// for its record to be confirmed: until the ledger has the erasure, a restore could undo it.
func (it item) missingClaim() notary.Action {
	switch {
	case it.add == nil, !it.add.confirmed && !it.isOwn(), it.decision(it.own) == notary.Erased:
		return ""
	case it.hasMarker() && !it.hasBytes(), it.state() == Withdrawn:
		return notary.Erased
	case it.isIntact() && !it.hasMarker() && !it.isOwn() && !it.has(it.own, notary.Received):
		return notary.Received
	}
	return ""
}

// store returns the directory from whose backup the object can be restored.
func (it item) store() string {
	if it.isDocument() {
		return PacksDir
	}
	return it.home()
}

// home returns the directory in which a file's object or marker belongs.
func (it item) home() string {
	switch {
	case it.dir != "" && it.dir != PacksDir:
		return it.dir
	case it.add != nil && it.isOwn():
		return OwnDir
	}
	return ReceivedDir
}

// owner returns the party to whose quota the file counts. It is zero if that is unknown.
func (it item) owner() ledger.Origin {
	switch {
	case it.add != nil:
		return it.add.party
	case it.dir == OwnDir:
		return it.own
	}
	return ledger.Origin{}
}
