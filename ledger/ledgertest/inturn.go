package ledgertest

// InTurn calls do for each i from 0 to n−1 in order, stopping at the first error.
func InTurn(n int, do func(i int) error) error {
	for i := range n {
		if err := do(i); err != nil {
			return err
		}
	}
	return nil
}
