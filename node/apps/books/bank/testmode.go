package bank

import "pyvnode/node/base/problem"

// Donation platforms export trial payments together with real ones, and mark them in a column.
var (
	testHeadings = onceKeys("test,test mode,is test,is test mode,test donation,test payment,test transaction," +
		"sandbox,testmodus,mode test,modo de prueba")
	liveHeadings = onceKeys("live,live mode,is live")
	modeHeadings = onceKeys("mode,payment mode,donation mode,gateway mode,environment,modus")

	testValues  = onceKeys("test,test mode,testing,sandbox")
	trueValues  = onceKeys("true,t,yes,y,1,x,on,ja,wahr,oui,vrai,sí")
	falseValues = onceKeys("false,f,no,n,0,off,nein,falsch,non,faux")
)

// marksTest reports whether a value under a heading, both given as keys, marks a trial payment.
func marksTest(heading, value string) bool {
	switch {
	case testHeadings()[heading]:
		return trueValues()[value] || testValues()[value]
	case liveHeadings()[heading]:
		return falseValues()[value] || testValues()[value]
	}
	return modeHeadings()[heading] && testValues()[value]
}

// markTestRows leaves out the trial payments, which moved no money.
func (r *parser) markTestRows() {
	for column, heading := range r.headings {
		heading = key(heading)
		if r.given[heading] == Ignore || !marksTest(heading, "test") {
			continue
		}

		rows := r.moving(func(of *row) bool { return marksTest(heading, key(shown(of.at(column)))) })
		for _, of := range rows {
			of.state = unmoved
		}
		if len(rows) > 0 {
			r.warn("the column %q marks %s as made in test mode, so no money moved. If it did, say %s",
				r.name(column), problem.Plural(len(rows), "row", "rows"), r.Say(SayColumns, r.name(column)+"="+string(Ignore)))
		}
	}
}
