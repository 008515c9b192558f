package election

// fits reports whether an event's labels are already known to be consistent with its definition and
// registration.
func (ev *Events) fits(p *event, m *eventExtras) bool {
	if p.ballot == 0 || ev.ballots[p.ballot].definition == nil {
		return false
	}
	d := ev.ballots[p.ballot].definition
	if m.buuid != "" && m.buuid != d.UUID {
		return false
	}
	if m.labels == (Labels{}) {
		return true
	}
	r := ev.regs[p.reg].registration
	return r != nil && m.labels.fit(d, r, p.action, ev.chosen[p.choices])
}

// fit reports whether a vote's labels are consistent with the registration and the choices
// (rule V6). If the choices are invalid, any option label is accepted.
func (l *Labels) fit(d *Definition, r *Registration, a actionNumber, c Choices) bool {
	wrongVoterID := l.VoterID != "" && l.VoterID != r.VoterID
	wrongElectronicID := l.ElectronicID != "" && l.ElectronicID != r.ElectronicID
	if wrongVoterID || wrongElectronicID {
		return false
	}
	if !l.HasPrim || a != doesCast || len(d.Questions) != 1 {
		return true
	}
	of := c[d.Questions[0].ID]
	option, blank, ok := d.originalChoice(l.Prim)
	bothBlank := blank && len(of) == 0
	sameOption := ok && len(of) == 1 && of[0] == option
	if bothBlank || sameOption {
		return true
	}
	return d.evaluate(c).bad
}
