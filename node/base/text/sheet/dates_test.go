package sheet

import "testing"

// TestReadDate reads dates as people, banks and spreadsheets write them.
func TestReadDate(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"2026-11-03": "2026-11-03", "20261103": "2026-11-03", "2026/11/3 00:00:00": "2026-11-03",
		"3.11.2026": "2026-11-03", "13/11/2026": "2026-11-13", "11/13/2026": "2026-11-13",
		"03 Nov 2026": "2026-11-03", "03-Nov-2026": "2026-11-03", "03NOV2026": "2026-11-03", "3. März 2026": "2026-03-03", "3 févr. 2026": "2026-02-03",
		"Nov 3, 2026": "2026-11-03", "November 13 2026": "2026-11-13",

		"03112026": string(noDay), "30 Feb 2026": string(noDay), "3 Nuv 2026": string(noDate), "Nov 2026": string(noDate), "3 Nov 4 2026": string(noDate),
		"03-Nov-26": string(ShortYear), "3.11.26": string(ShortYear), "46329": string(dayNumber),
	} {
		d, bad := ReadDate(text)
		got := string(bad)
		if bad == "" {
			got = d.String()
		}
		if got != want || d.Unclear {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
	if d, bad := ReadDate("3/4/2026"); bad != "" || !d.Unclear || d.In(MonthFirst).String() != "2026-03-04" || d.In(DayFirst).String() != "2026-04-03" {
		t.Errorf("3/4/2026: %+v %s", d, bad)
	}
}
