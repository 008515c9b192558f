package bank

import "slices"

// state says whether a line moved money. Banks also list pending and failed payments.
type state int

const (
	moves state = iota
	unclear
	unmoved
)

// Status words, which can appear in a status column or in any other.
var (
	settled = onceKeys("completed,complete,booked,book,posted,cleared,settled,success,successful,succeeded,processed,executed,paid,ok,done,refunded,partially refunded,reconciled,gebucht,verbucht,umsatz gebucht,ausgeführt," +
		"abgeschlossen,erledigt,comptabilisé,effectué,exécuté,terminé,traité,validé,uitgevoerd,verwerkt,geboekt,voltooid,completado,completada,realizado,contabilizado,ejecutado,contabilizzato,eseguito,completato," +
		"concluído,efetuado,bokförd,genomförd,bogført,udført,bokført,utført,zaksięgowana,zaksięgowano,zrealizowana,wykonana,tamamlandı,исполнено,исполнен,проведено,выполнено,交易成功,支付成功,成功,已入账,已完成,对方已收钱,已存入零钱,已转账,已全额退款,退款成功,مكتملة,مكتمل,ناجحة,منفذة")
	waiting = onceKeys("pending,pdng,not yet posted,umsatz vorgemerkt,vorgemerkt,vorgemerkter umsatz,en attente,gereserveerd,in behandeling,pendiente,pendente,in attesa,non contabilizzato,reserverad,reserverat,ausstehend,reserveret,reservert," +
		"oczekująca,oczekujące,beklemede,в обработке,ожидает,等待付款,处理中,待入账,معلقة,قيد الانتظار,قيد المعالجة")
	failed = onceKeys("failed,offen,declined,rejected,cancelled,canceled,void,voided,expired,denied,reverted,unsuccessful,memo,authorised,authorized,authorisation,authorization,processing,in progress,in process,scheduled,on hold," +
		"unclaimed,fehlgeschlagen,abgelehnt,abgebrochen,in bearbeitung,échoué,refusé,annulé,rejeté,en cours,mislukt,geweigerd,geannuleerd,fallido,fallida,rechazado,rechazada,cancelado,cancelada,fallita,rifiutato,annullato,falhou," +
		"odrzucona,anulowana,отклонено,отменено,не исполнено,交易关闭,已关闭,支付失败,失败,已撤销,مرفوضة,ملغاة,فاشلة")
)

// stateOf returns the state that a cell implies. In free text, only words that are specific to
// banks count.
func stateOf(of Column, said string) state {
	switch {
	case said == "" || slices.Contains([]Column{Who, Payer, Payee, Amount, Ignore}, of):
	case waiting()[said], failed()[said] && of != Text:
		return unmoved
	case of == Status && !settled()[said] && len(said) != 2: // two letters are a US state, not a status
		return unclear
	}
	return moves
}
