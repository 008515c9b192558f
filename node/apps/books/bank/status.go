package bank

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

// state says whether a row moved money. Banks also list pending and failed payments.
type state uint8

const (
	moves   state = iota
	unclear       // The row's status word is unknown.
	unmoved       // The row is pending or failed.
	summary       // The row is a total or a balance.
)

// Words in a status column.
var (
	returned = onceKeys("refunded,partially refunded,charged back,chargeback")
	settled  = onceKeys("completed,complete,booked,book,posted,cleared,settled,success,successful,succeeded,processed,executed,paid,ok,done,reconciled,gebucht,verbucht,umsatz gebucht,ausgeführt," +
		"abgeschlossen,erledigt,comptabilisé,effectué,exécuté,terminé,traité,validé,uitgevoerd,verwerkt,geboekt,voltooid,completado,completada,realizado,contabilizado,ejecutado,contabilizzato,eseguito,completato," +
		"concluído,efetuado,bokförd,genomförd,bogført,udført,bokført,utført,zaksięgowana,zaksięgowano,zrealizowana,wykonana,tamamlandı,исполнено,исполнен,проведено,выполнено,交易成功,支付成功,成功,已入账,已完成,对方已收钱,已存入零钱,已转账,已全额退款,退款成功,مكتملة,مكتمل,ناجحة,منفذة")
	waiting = onceKeys("pending,pdng,not yet posted,umsatz vorgemerkt,vorgemerkt,vorgemerkter umsatz,en attente,gereserveerd,in behandeling,pendiente,pendente,in attesa,non contabilizzato,reserverad,reserverat,ausstehend,reserveret,reservert," +
		"oczekująca,oczekujące,beklemede,в обработке,ожидает,等待付款,处理中,待入账,معلقة,قيد الانتظار,قيد المعالجة")
	failed = onceKeys("failed,offen,declined,rejected,cancelled,canceled,void,voided,expired,denied,reverted,unsuccessful,authorised,authorized,authorisation,authorization,processing,in progress,in process,scheduled,on hold," +
		"unclaimed,fehlgeschlagen,abgelehnt,abgebrochen,in bearbeitung,échoué,refusé,annulé,rejeté,en cours,mislukt,geweigerd,geannuleerd,fallido,fallida,rechazado,rechazada,cancelado,cancelada,fallita,rifiutato,annullato,falhou," +
		"odrzucona,anulowana,отклонено,отменено,не исполнено,交易关闭,已关闭,支付失败,失败,已撤销,مرفوضة,ملغاة,فاشلة")
)

// Labels of rows that sum up others.
var (
	totals    = onceKeys("total,totals,grand total,summe,gesamt,gesamtsumme,totaal,totale,suma,summa,somme,toplam,yhteensä,i alt,sum")
	turnovers = onceKeys("turnover,total turnover,total debits,total credits,apyvarta,apgrozījums,käive")
)

// markRows sets the state and the label of a table's rows.
func (r *parser) markRows() {
	balances := false
	for i := range r.rows {
		of := &r.rows[i]
		if of.state != summary {
			of.state, of.label = r.stateOf(of), r.labelOf(of)
		}
		balances = balances || heldWord(of.label) != 0
	}
	for i := range r.rows {
		of := &r.rows[i]
		mark := r.Marks[key(of.label)]
		switch {
		case of.state == unmoved:
			of.label = ""
		case r.isUndatedSummary(of), of.label != "" && mark == Skipped:
			of.state = summary
		case mark == Booked, !balances:
			of.label = ""
		}
	}
}

// isUndatedSummary reports whether a row has no date, and is a balance, a total or a remark.
func (r *parser) isUndatedSummary(of *row) bool {
	if isDay(r.cell(of, Date)) {
		return false
	}
	return of.label != "" || r.isTotal(of) || r.isRemark(of)
}

// stateOf returns the state that a row's status implies. Some banks write it in place of the date.
func (r *parser) stateOf(of *row) state {
	if date := r.cell(of, Date); !strings.ContainsAny(date, "0123456789") && (waiting()[word(date)] || failed()[word(date)]) {
		return unmoved
	}
	if r.listedKind(r.value(of, r.typeColumn)) == KindNone {
		return unmoved
	}
	s := moves
	for _, column := range r.statuses {
		s = max(s, r.stateIn(of, column))
	}
	return s
}

// stateIn returns the state that one status column gives a row.
func (r *parser) stateIn(of *row, column int) state {
	status := word(r.value(of, column))
	is := func(listed string) bool { return key(listed) == status }
	switch {
	case status == "", r.Marks[status] == Booked:
		return moves
	case r.Marks[status] == Skipped, slices.ContainsFunc(r.profile.Skipped, is):
		return unmoved
	case slices.ContainsFunc(r.profile.Booked, is), settled()[status]:
		return moves
	case waiting()[status], failed()[status]:
		return unmoved
	case returned()[status]: // A refunded payment counts only if the file also has its refund.
		if a, _ := parse(r.cell(of, Amount)); a.negative || r.has(Balance) || !isZero(r.cell(of, Refunded)) {
			return moves
		}
	case len(status) == 2 && key(r.headings[column]) == "state": // The column is part of an address.
		return moves
	}
	return unclear
}

// labelOf returns the cell that calls a row a balance or a turnover, if any. A label is free text,
// so it only proposes a reading of a dated row: see [parser.chooseReading].
func (r *parser) labelOf(of *row) string {
	const longest = 60
	described := isDay(r.cell(of, Date)) && cmp.Or(r.cell(of, Text), r.cell(of, Who), r.cell(of, Payer), r.cell(of, Payee)) != ""
	for i, c := range r.columns[:min(len(r.columns), len(of.cells))] {
		if described && !slices.Contains([]Column{Text, Who, Payer, Payee, Type}, c) && !slices.Contains(r.describing, i) {
			continue
		}
		if cell := shown(of.at(i)); cell != "" && len(cell) <= longest {
			label := undated(cell)
			if w := word(label); heldWords()[w] != 0 || turnovers()[w] {
				return label
			}
		}
	}
	return ""
}

// isTotal reports whether a row without a date calls itself a total. In place of the date, one word
// suffices, as in "Transactions Total".
func (r *parser) isTotal(of *row) bool {
	is := func(text string) bool { return totals()[word(shown(text))] }
	return slices.ContainsFunc(of.cells, is) || slices.ContainsFunc(strings.Fields(r.cell(of, Date)), is)
}

// markDatedTotals marks the rows such as "Total for March" that have a date. A payee can be called
// Total too, so the amount must be the sum of the file's other rows, or of those since the last total.
func (r *parser) markDatedTotals(how *reading) {
	if r.format != formatTable || r.proven {
		return
	}

	var all, section Total
	var named []*row
	isSum := func(of *row, t Total) bool {
		return t.Rows > 1 && slices.Contains([]int64{t.In, t.Out, abs(t.In - t.Out)}, abs(of.moved(&how.direction)))
	}
	for _, of := range r.moving((*row).hasAmount) {
		if r.mentionsTotal(of) {
			named = append(named, of)
			if of.sumsUp = isSum(of, section); of.sumsUp {
				section = Total{}
			}
			continue
		}

		one := Total{Rows: 1}
		one.Add(of.moved(&how.direction))
		all = all.Plus(one)
		section = section.Plus(one)
	}
	for _, of := range named {
		of.sumsUp = of.sumsUp || isSum(of, all)
	}
}

func (r *parser) mentionsTotal(of *row) bool {
	text := strings.ToLower(r.cell(of, Who) + " " + r.description(of))
	words := strings.FieldsFunc(text, func(c rune) bool { return !unicode.IsLetter(c) })
	return slices.ContainsFunc(words, func(w string) bool { return totals()[strings.TrimPrefix(w, "sub")] })
}

// isRemark reports whether a row has words in place of a date and no digit in place of an amount,
// as a bank's footer does.
func (r *parser) isRemark(of *row) bool {
	isNumeric := func(c Column) bool { return strings.ContainsFunc(r.cell(of, c), unicode.IsDigit) }
	date := r.cell(of, Date)
	_, bad := readDate(date)
	return bad != "" && strings.ContainsFunc(date, unicode.IsLetter) && !slices.ContainsFunc([]Column{Amount, In, Out, Fee, Net}, isNumeric)
}
