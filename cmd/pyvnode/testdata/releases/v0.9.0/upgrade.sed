# The changelog's upgrade steps that most scripts need, for "sed -E". scripts.patch applies after them.

/^(#|(! )?(stdout|stderr|grep) )/b

# A new network is private unless it is founded with --public.
/ --(private|open|genesis|successor-of|help)( |$)| (vault|help) /!s/((pyvnode|call|\$PROGRAM)( .*)? (init|network create))( |$)/\1 --public\5/

# Votes are secret unless --recorded is given.
/ --(sealed|trustee|example|help)\b| help /!s/ (election define|meeting add)( |$)/ \1 --recorded\2/

# A new user is barred from the original protocol unless --web-only=false is given.
/ --(web-only|program|replicator|help)\b| user add (north|a\/b)/!s/\buser add /user add --web-only=false /

# A backup needs a passphrase or a recipient, also to be restored without secrets.
/ --(passphrase|passphrase-file|recipient|identity|list|help|dismiss|copied|lost|nothing-lost)( |$)| (trustee|help) /b
s/(pyvnode( .*)? backup [^ -].*)/\1 --passphrase-file $BACKUP_PASS/
/ --no-secrets/!s/(pyvnode( .*)? restore [^ -].*)/\1 --no-secrets/
s/(pyvnode( .*)? restore [^ -].*)/\1 --passphrase-file $BACKUP_PASS/
