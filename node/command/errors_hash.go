package command

// The errors about fields of hashes, since Redis 7.4.
const (
	ErrFieldsMissing    = "ERR Mandatory argument FIELDS is missing or not at the right position"
	ErrFieldsCount      = "ERR Number of fields must be a positive integer"
	ErrFieldsCountToSet = "ERR Parameter `numFields` should be greater than 0"
	ErrFieldsMismatch   = "ERR The `numfields` parameter must match the number of arguments"
	ErrFieldExpiry      = "ERR invalid expire time, must be >= 0"
	ErrNoValues         = "ERR NOVALUES option can only be used in HSCAN"
)

// Since Valkey 8.0.
const ErrNoScores = "ERR NOSCORES option can only be used in ZSCAN"

// Since Redis 8.0. The documentation shows the first; the others follow its pattern.
const (
	ErrSetFieldsExpiries   = "ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified"
	ErrGetFieldsExpiries   = "ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified"
	ErrSetFieldsConditions = "ERR Only one of FXX or FNX arguments can be specified"
)
