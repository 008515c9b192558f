package frontend_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

// The test enters accounts, funds, a gift and payments, and reads the reports. The donor's name
// must appear in no URL, log or journal.
func TestBookkeepingKeepsDonorNamesPrivate(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("tina", users.Treasurer|users.Officer)
	s.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(t, http.StatusSeeOther)
	s.Get(c, "/books").Want(t, http.StatusOK, "There are no books yet.")
	webtest.CheckPage(t, "/books/new", s.Get(c, "/books/new").Want(t, http.StatusOK).Text)
	book := s.EmptyBook(webtest.PlantedTitle)
	do := book + "/do/"
	s.Get(c, book).Want(t, http.StatusOK, "Before you start")
	s.Get(c, do+"opening").Want(t, http.StatusOK, "no account for opening balances")
	for label, class := range map[string]string{"Cash": "holding", "Gifts": "income", "Aid": "spending"} {
		s.EnterForm(c, do+"account", nil, "label", label, "class", class, "asset", "USD/2", "refuse", map[string]string{"Cash": "on"}[label])
	}
	s.EnterForm(c, do+"fund", nil, "label", webtest.PlantedOption, "purpose", "wells", "categories", "poor\nneedy\n")
	if page := s.Get(c, book).Want(t, http.StatusOK); strings.Contains(page.Text, "Before you start") {
		t.Error("a fully set-up book still shows the set-up prompt")
	}
	s.EnterForm(c, do+"donate", []string{"1,250.00 USD"}, "amount", "1,250.00", "donor", webtest.PlantedName)
	s.EnterForm(c, do+"pay", []string{"1,050.00 USD"}, "amount", "200", "purpose", "two pumps", "category", "poor")
	s.Post(c, do+"pay", "amount", "2000", "do", "preview").Want(t, http.StatusUnprocessableEntity, `id="amount-error"`, "Cash has 1,050.00 USD available", "Take less", `value="2000"`)
	s.Post(c, do+"pay", "amount", "1,250", "do", "preview").Want(t, http.StatusUnprocessableEntity, `role="alert"`)
	s.Post(c, do+"pay", "amount", "1", "do", "write").Want(t, http.StatusBadRequest)
	s.Post(c, do+"approve", "do", "preview").Want(t, http.StatusUnprocessableEntity, `role="alert"`)
	today, written := time.Now().Format(time.DateOnly), time.Now().Format("2 January 2006")
	reconcile := regexp.MustCompile(`/books/\w+/reconcile/\w+`).FindString(s.Get(c, book+"/register").Text)
	s.Post(c, reconcile, "date", today, "balance", "1050").Want(t, http.StatusOK, "The book agrees with the statement.")
	webtest.CheckPage(t, reconcile, s.Post(c, reconcile, "date", today, "balance", "1,000.00").Want(t, http.StatusOK, "less than the book").Text)
	s.Post(c, reconcile, "date", today, "balance", "much").Want(t, http.StatusUnprocessableEntity, `value="much"`)
	s.Get(c, book+"/report/budget").Want(t, http.StatusOK, "no budget yet")
	s.Post(c, do+"close-period", "close", today, "do", "preview").Want(t, http.StatusOK, "with a date up to "+written+"; 2 transactions of this book have such a date.")
	s.Get(c, do+"close-period").Want(t, http.StatusOK, "/help/each-month#6-close-the-month")
	s.Get(c, book+"/report/budget").Want(t, http.StatusOK, "/help/each-year#6-set-a-budget")
	s.Get(c, do+"nothing").Want(t, http.StatusNotFound)
	s.Get(c, do+"create").Want(t, http.StatusNotFound)
	if n := strings.Count(s.Get(c, book).Want(t, http.StatusOK, "1,050.00 USD", "two pumps").Text, "Zephyrine"); n != 1 {
		t.Errorf("a gift submitted twice is listed %d times, want once", n)
	}
	for _, path := range []string{"/books", book, book + "/inbox", book + "/accounts", book + "/new", book + "/export", book + "/entry?ref=1", do + "donate", do + "fund", book + "/report/balances", book + "/report/receipts", book + "/report/spending?since=2020-01-01",
		book + "/report/statement?of=Cash", book + "/report/trace?ref=1", book + "/report/trace?ref=2"} {
		page := s.Get(c, path).Want(t, http.StatusOK).Text
		webtest.CheckPage(t, path, page)
		webtest.CheckWritten(t, path, page)
	}
	s.Get(c, book+"/report/trace?ref=1").Want(t, http.StatusOK, "used by", "200.00", "1,050.00 USD", "<path")
	s.Get(c, book+"/report/acknowledgement?ref=1").Want(t, http.StatusOK, "receipt no. 1", "Zephyrine &lt;b&gt;")
	s.Get(c, book+"/report/acknowledgement?ref=2").Want(t, http.StatusNotFound)
	s.Get(c, book+"/report/receipts?as=csv").Want(t, http.StatusOK, "1250.00")
	s.Get(c, book+"/report/statement?as=html&of=Cash").Want(t, http.StatusOK, "1,250.00")
	s.Get(c, book+"/report/nothing").Want(t, http.StatusNotFound)
	s.Get(c, book+"/journal").Want(t, http.StatusOK, `1250.00 "USD"`)
	s.Get(c, book+"/journal?as=beancount").Want(t, http.StatusOK, "1250.00 USD")
	s.Get(c, book+"/journal?as=csv").Want(t, http.StatusOK, "two pumps")
	keepsDebts(t, s, c, book)
	s.Post(c, "/voters/lock").Want(t, http.StatusSeeOther)
	if page := s.Get(c, book).Want(t, http.StatusOK, "Names and receipts are locked."); strings.Contains(page.Text, "Zephyrine") {
		t.Error("a name is shown while the vault is locked")
	}
	gift := []string{"amount", "5", "donor", webtest.PlantedName, "do", "preview"}
	s.Post(c, do+"donate", gift...).Want(t, http.StatusOK, `name="passphrase"`)
	s.Post(c, do+"donate", append(gift, "unlock-first", "1", "passphrase", "a boat for every member")...).Want(t, http.StatusOK, "Add to the book", "Zephyrine")
	s.KeepsSecret("Plantagenet", url.QueryEscape("Plantagenet"), "a boat for every member")
	other := s.Officer("olga", users.Officer)
	s.Get(other, "/books").Want(t, http.StatusForbidden)
	s.Post(other, do+"pay", "amount", "1", "do", "preview").Want(t, http.StatusForbidden)
}

// keepsDebts owes money and pays it, enters wages in a table and by a template, plans, and lists donors for letters and the tax office.
func keepsDebts(t *testing.T, s *webtest.Site, c *http.Client, book string) {
	t.Helper()
	do := book + "/do/"
	fund, accounts := "", map[string]string{}
	form := s.Get(c, do+"several").Want(t, http.StatusOK).Text
	for _, m := range regexp.MustCompile(`<option value="([0-9a-f]{64})">([^<(]*)`).FindAllStringSubmatch(form, -1) {
		if label := strings.TrimSpace(m[2]); accounts[label] == "" {
			accounts[label] = m[1]
		}
	}
	fund = regexp.MustCompile(`name="fund-0"[^>]*><option value="([0-9a-f]{64})"`).FindStringSubmatch(form)[1]
	for _, label := range []string{"Bills", "Tax"} {
		s.EnterForm(c, do+"account", nil, "label", label, "class", "liability", "asset", "USD/2")
	}
	form = s.Get(c, do+"several").Want(t, http.StatusOK).Text
	accounts["Tax"] = regexp.MustCompile(`<option value="([0-9a-f]{64})">Tax`).FindStringSubmatch(form)[1]
	s.EnterForm(c, do+"bill", []string{"40.00 USD"}, "amount", "40", "fund", fund, "from", "Bills", "ref", "B1", "purpose", "leaflets")
	s.Get(c, book+"/report/owed").Want(t, http.StatusOK, "leaflets", "40.00")
	owed := regexp.MustCompile(`<option value="([^"]*B1)"`).FindStringSubmatch(s.Get(c, do+"repay").Want(t, http.StatusOK).Text)[1]
	s.EnterForm(c, do+"repay", []string{"15.00 USD"}, "settles", owed, "amount", "15", "from", accounts["Cash"])
	s.Get(c, book+"/report/owed").Want(t, http.StatusOK, "25.00")
	if n := strings.Count(s.Post(c, do+"several", "do", "rows", "rows", "4", "amount-3", "77").Want(t, http.StatusOK, `value="77"`).Text, `name="amount-`); n != 8 {
		t.Errorf("table has %d rows after adding more, want 8", n)
	}
	wages := []string{"type", "payment", "rows", "4", "amount-0", "30", "from-0", accounts["Cash"], "to-0", accounts["Aid"], "fund-0", fund, "amount-2", "10", "from-2", accounts["Tax"], "to-2", accounts["Aid"], "fund-2", fund}
	s.EnterForm(c, do+"several", []string{"10.00 USD"}, wages...)
	s.EnterForm(c, do+"template", nil, append(wages, "label", "Wages")...)
	s.Get(c, do+"several?template=Wages").Want(t, http.StatusOK, `name="amount-0" value="30.00"`, `name="amount-1" value="10.00"`)
	s.EnterForm(c, do+"plan", nil, "amount", "500", "for", "2026", "fund", fund, "category", "poor")
	for _, path := range []string{book, do + "several?template=Wages", do + "repay", do + "plan", do + "rate", do + "upgrade", book + "/report/income", book + "/report/owed", book + "/report/budget?by=month", book + "/report/donors", book + "/report/tax-claim?scheme=ireland"} {
		webtest.CheckPage(t, path, s.Get(c, path).Want(t, http.StatusOK).Text)
	}
	s.Get(c, book+"/report/donors?since=&as=print").Want(t, http.StatusOK, "Zephyrine", "1,250.00")
	s.Get(c, book+"/report/budget").Want(t, http.StatusOK, "500.00")
}

// Personal data from the statement must not be logged.
func TestStatementIsPreviewedAndBookedOnce(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("tina", users.Treasurer|users.Officer)
	s.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(t, http.StatusSeeOther)
	book := s.EmptyBook("Relief")
	for label, class := range map[string]string{"Bank": "holding", "Till": "holding", "Gifts": "income", "Aid": "spending"} {
		s.EnterForm(c, book+"/do/account", nil, "label", label, "class", class, "asset", "USD/2")
	}
	s.EnterForm(c, book+"/do/fund", nil, "label", "General")
	page := book + "/import"
	addCatchAllRules(t, s, c, book)
	account := regexp.MustCompile(`<option value="([0-9a-f]{64})">Bank<`).FindStringSubmatch(s.Get(c, page).Want(t, http.StatusOK).Text)[1]
	const wrong = "date,payee,description,amount\n2026-12-02," + webtest.PlantedName + ",a gift,30.00\n2026-12-02,Shop,bread,five\n"
	s.Upload(c, page, wrong, "account", account).Want(t, http.StatusOK, "Its amount cannot be read")
	good := strings.Replace(wrong, "five", "-5.00", 1) + "2026-12-03,Shop,tea,-1.00\n"
	checked := s.Upload(c, page, good, "account", account, "step", "answer").Want(t, http.StatusOK, "3 lines are ready")
	webtest.CheckPage(t, page, checked.Text)
	list := html.UnescapeString(regexp.MustCompile(`name="list" value="([^"]+)"`).FindStringSubmatch(checked.Text)[1])
	s.Upload(c, page+"/write", "", "account", account, "list", list).Want(t, http.StatusSeeOther)
	s.WaitFor(c, page, "3 lines were added to the book.")
	s.Get(c, book).Want(t, http.StatusOK, "24.00 USD")
	s.Upload(c, page, good, "account", account, "step", "answer").Want(t, http.StatusOK, "0 lines are ready", "Already imported.")
	odd := "date,payee,status,worth,balance\n2026-12-05,Bank box,booked,5.00,105.00\n2026-12-06,Shop,pending,-7.00,\n2026-12-07,Shop,booked,-1.00,%s\n"
	s.Upload(c, page, strings.Replace(odd, "%s", "104.00", 1), "account", account, "map", "worth=amount", "transfer", "bank box=Till").Want(t, http.StatusOK, "pending or failed: <bdi>line 3<")
	s.Upload(c, page, strings.Replace(odd, "%s", "104.00", 1), "account", account, "map", "worth=amount", "transfer", "bank box=Till", "step", "answer").Want(t, http.StatusOK, "2 lines are ready")
	s.Upload(c, page, strings.Replace(odd, "%s", "103.00", 1), "account", account, "map", "worth=amount").Want(t, http.StatusOK, `role="alert"`, "a line is missing here")
	// A line that a rule would book can be held back.
	const energy = "date,payee,description,amount\n2026-11-08," + webtest.PlantedName + ",power,-6.00\n"
	ready := s.Upload(c, page, energy, "account", account, "step", "answer").Want(t, http.StatusOK, "1 line is ready")
	s.Upload(c, page+"/write", energy, "account", account, "later", firstLineRef(ready)).Want(t, http.StatusSeeOther)
	s.WaitFor(c, page, "1 line needs your answer")
	s.Post(c, "/voters/lock").Want(t, http.StatusSeeOther)
	s.Upload(c, page, good, "account", account, "passphrase", "not the passphrase").Want(t, http.StatusUnprocessableEntity, `id="passphrase-error"`)
	s.Post(c, page+"/write", "account", account, "list", list).Want(t, http.StatusOK, "Unlock private details")
	s.Upload(c, page, good, "account", account, "passphrase", "a boat for every member").Want(t, http.StatusOK, "Yes, continue")
	s.KeepsSecret("Plantagenet", url.QueryEscape("Plantagenet"))
}

// The statement has more lines than the page lists.
func TestLongStatementIsBookedAndReversedInFull(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("tina", users.Treasurer|users.Officer)
	s.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(t, http.StatusSeeOther)
	book := s.EmptyBook("Relief")
	for label, class := range map[string]string{"Bank": "holding", "Gifts": "income", "Aid": "spending", "Office": "spending"} {
		s.EnterForm(c, book+"/do/account", nil, "label", label, "class", class, "asset", "USD/2")
	}
	s.EnterForm(c, book+"/do/fund", nil, "label", "General")
	page := book + "/import"
	addCatchAllRules(t, s, c, book)
	account := regexp.MustCompile(`<option value="([0-9a-f]{64})">Bank<`).FindStringSubmatch(s.Get(c, page).Want(t, http.StatusOK).Text)[1]
	field := func(text, name string) string {
		return html.UnescapeString(regexp.MustCompile(`name="` + name + `" value="([^"]+)"`).FindStringSubmatch(text)[1])
	}
	file := "date,payee,amount\n" + strings.Repeat("2026-11-02,Ann,1.00\n", 230) + "2026-11-03,Corner Shop,-5.00\n"
	checked := s.Upload(c, page, file, "account", account, "step", "answer").Want(t, http.StatusOK, "1 line will wait", "230 lines are ready").Text
	s.Post(c, page+"/write", "account", account, "list", field(checked, "list")).Want(t, http.StatusSeeOther)
	s.WaitFor(c, page, "230 lines were added to the book.")
	done := s.Get(c, page).Want(t, http.StatusOK, "1 line needs your answer", "Undo this import").Text
	webtest.CheckPage(t, page, done)
	s.Post(c, page+"/reverse", "import", field(done, "import")).Want(t, http.StatusSeeOther)
	s.WaitFor(c, page, "230 lines were cancelled.")
	s.Upload(c, page, file, "account", account, "step", "answer").Want(t, http.StatusOK, "230 lines are ready")
}

// It also covers the forms for the financial year and pledges.
func TestBookCanBeSetUpWithoutDefaultAccounts(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("tina", users.Treasurer)
	book := s.EmptyBook("Relief")
	for label, class := range map[string]string{"Bank": "holding", "Gifts": "income", "Aid": "spending"} {
		s.EnterForm(c, book+"/do/account", nil, "label", label, "class", class, "asset", "GBP")
	}
	s.EnterForm(c, book+"/do/fund", nil, "label", "Zakat")
	s.Get(c, book+"/do/opening").Want(t, http.StatusOK, "This book has no account for opening balances yet.")
	s.Get(c, book+"/accounts").Want(t, http.StatusOK, "354")

	s.Post(c, book+"/do/year", "year_start", "2024-02-29").Want(t, http.StatusUnprocessableEntity, `id="year_start-error"`)
	s.EnterForm(c, book+"/do/year", nil, "year_start", "2024-04-06")
	s.Post(c, book+"/do/payout", "payout", "soon").Want(t, http.StatusUnprocessableEntity, `id="payout-error"`)
	s.EnterForm(c, book+"/do/payout", nil, "payout", "30")
	s.EnterForm(c, book+"/do/donate", nil, "amount", "20", "date", "2024-05-01")
	s.Get(c, book+"/inbox").Want(t, http.StatusOK, "Overdue for paying out", "31 May 2024")
	webtest.CheckPage(t, book, s.Get(c, book+"/report/annual").Want(t, http.StatusOK, `-04-06"`, `-04-05"`, "the period is not closed").Text)
	s.Post(c, book+"/do/cite", "target", "1", "motion", "").Want(t, http.StatusUnprocessableEntity, `id="motion-error"`)
}

func TestAccountAndFundWithOneNameHaveTheirOwnStatements(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("tina", users.Treasurer)
	book := s.EmptyBook("Parish")
	for label, class := range map[string]string{"Roof": "holding", "Gifts": "income"} {
		s.EnterForm(c, book+"/do/account", nil, "label", label, "class", class, "asset", "USD/2")
	}
	s.EnterForm(c, book+"/do/fund", nil, "label", "Roof")
	s.EnterForm(c, book+"/do/donate", nil, "amount", "25")

	for _, page := range []string{"/accounts", "/report/balances"} {
		links := regexp.MustCompile(`/books/\w+/report/statement\?of=\w+`).FindAllString(s.Get(c, book+page).Text, -1)
		if links = slices.Compact(slices.Sorted(slices.Values(links))); len(links) < 2 {
			t.Errorf("%s links to %q", page, links)
		}
		for _, link := range links {
			s.Get(c, link).Want(t, http.StatusOK, "25.00")
		}
	}
}
