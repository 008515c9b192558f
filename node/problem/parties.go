package problem

// Tasks for changing a network's parties.
const (
	CreateNextKey  Task = "create-next-key"
	FollowChange   Task = "follow-change"
	InviteParty    Task = "invite-party" // the party
	ShowChange     Task = "show-change"
	WithdrawChange Task = "withdraw-change"
)
