package bank

// Values of [Line.Kind].
const (
	KindPayment    = "payment"    // an ordinary credit or debit; the file does not say what it is for
	KindRefund     = "refund"     // a refund or chargeback of the payment in Related
	KindReinstated = "reinstated" // a refund that failed, or a dispute that was won
	KindTransfer   = "transfer"   // to or from another of the holder's accounts
	KindHold       = "hold"       // money that the provider holds back, or releases
	KindFee        = "fee"        // positive if the fee was returned
	KindInterest   = "interest"
	KindExchange   = "exchange" // one side of a currency conversion
	KindAsk        = "ask"      // a person must decide; see [Line.Why]
	KindNone       = "none"     // the row moves no money, so no line has this kind
)

// Kinds lists the kinds that a row type can have.
var Kinds = []string{
	KindPayment, KindRefund, KindReinstated, KindTransfer, KindHold, KindFee, KindInterest, KindExchange, KindAsk, KindNone,
}
