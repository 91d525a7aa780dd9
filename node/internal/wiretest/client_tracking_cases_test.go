package wiretest

// cachingScripts holds scripts for a party, by subject.
var cachingScripts = map[string]string{
	"options": `
		client tracking
		client tracking x
		client tracking on x
		client tracking on redirect
		client tracking on redirect x
		client tracking on redirect 051
		client tracking on redirect 0
		client tracking on redirect -1
		client tracking on redirect 999
		client tracking x redirect 999
		client tracking off redirect 999
		client tracking on redirect 51 redirect 51
		client tracking on prefix a
		client tracking on bcast optin
		client tracking on optin optout
		client tracking on bcast prefix a prefix x prefix ab
		client tracking on bcast prefix a prefix a
		client trackinginfo ; client getredir
		client tracking on bcast prefix c prefix a
		client tracking on bcast prefix x prefix xx
		client tracking on bcast prefix ab
		client tracking on bcast prefix ""
		client tracking on bcast prefix b
		client trackinginfo ; client getredir
		client tracking on
		client tracking on bcast redirect 50
		client trackinginfo ; client getredir ; client info ; info stats ; info clients
		multi ; client info ; exec
		client tracking off
		client trackinginfo ; client getredir
		client tracking on ; client tracking on optin
		client tracking on optout
		client tracking on ; client tracking on optout
		client tracking on optin
		client caching no ; client trackinginfo ; client trackinginfo ; ping ; client trackinginfo
		client caching yes ; client caching x ; client caching
		client tracking on noloop ; client trackinginfo ; client caching yes
		hello 3 ; client tracking on optin ; client caching yes ; client tracking on optin ; client trackinginfo ; client caching no
		reset ; client trackinginfo ; client caching x
	`,
	"keys that were read": `
		hello 3
		client tracking on
		get k ; get k
		set k 1 ; get k
		b| set k 2 ; set k 3
		mget a b a
		b| mset b 1 a 2
		get k ; set k 4 ; get k ; ping ; set k 5
		get k
		multi ; get k2 ; set k 6 ; set k2 7 ; get k ; exec
		set k2 8
		lpush l 1 ; get l
		b| del l
		get ""
		b| set "" 1
		# A change in any database counts.
		get k
		b| select 3 ; set k 8
		get k
		b| copy a k replace ; rename k m
		exists a ; type b ; touch c ; sort d ; getset e 1 ; getex f ; memory usage i ; dump k ; ttl l ; watch m ; sunion s t ; bitfield u get u8 0
		b| mset a 1 b 1 c 1 d 1 e 1 f 1 i 1 k 1 l 1 m 1 s 1 t 1 u 1
		client reply off ; get k ; set k 1 ; get k ; client reply on
		b| set k 2
		get k ; hello 2
		b| set k 3
		get k ; hello 3
		b| set k 4
		get k ; client tracking off ; client tracking on
		b| set k 5
		get k ; client tracking off ; client tracking on bcast prefix x
		b| set k 6
	`,
	"all keys": `
		hello 3
		client tracking on
		get k
		b| flushall
		b| flushdb
		flushall
		multi ; flushall ; get k ; exec
		b| set k 1
		get k
		b| swapdb 0 1
		b| debug reload
		client tracking off ; client tracking on bcast noloop prefix x
		b| flushall
		flushall ; set x 1 ; ping
	`,
	"keys whose time is over": `
		hello 3
		client tracking on
		b| debug set-active-expire 0
		multi ; set k v px 300 ; get k ; exec
		gone k
		get k
		b| set k v px 300
		gone k
		c| hello 3 ; client tracking on bcast noloop
		c| set k v px 300
		gone k
		b| debug set-active-expire 1
		get k
		b| set k v px 300
		gone k
	`,
	"keys that are evicted": `
		hello 3
		client tracking on
		set k 1
		get k
		b| config set maxmemory-policy allkeys-random ; config set maxmemory 1 ; config set maxmemory 0
		set k 1
		get k
		config set maxmemory 1 maxmemory-policy noeviction
		config set maxmemory-policy allkeys-random ; ping
	`,
	"optin": `
		hello 3
		client tracking on optin
		get a ; client caching yes ; get b ; get c
		b| mset a 1 b 1 c 1
		client caching yes ; client getname ; get a
		b| set a 2
		client caching yes ; foo ; get a
		client caching yes ; client foo ; get a
		client caching yes ; client ; get a
		client caching yes ; get ; get a
		b| set a 3
		client caching yes ; client caching no ; client caching ; get a
		b| set a 4
		client caching yes ; multi ; get a ; get b ; exec ; get c
		b| mset a 5 b 1 c 1
		multi ; get c ; client caching yes ; get a ; get b ; exec ; get c
		b| mset a 5 b 1 c 1
		client caching yes ; multi ; get a ; discard ; get a
		b| set a 6
	`,
	"optout": `
		hello 3
		client tracking on optout
		get a ; client caching no ; get b ; get c
		b| mset a 1 b 1 c 1
		client caching no ; multi ; get a ; exec ; get b
		b| mset a 1 b 1
	`,
	"prefixes": `
		hello 3
		client tracking on bcast
		b| hello 3 ; client tracking on bcast prefix ab prefix k noloop
		b| set k 1 ; set z 2 ; set a 2 ; set k 3
		set k1 1 ; get k1 ; set l 2 ; get l ; set k2 1 ; set ab 1
		multi ; set k 1 ; set m 2 ; exec
		b| multi ; set k 1 ; set ab 2 ; exec
		c| get k ; del x
		c| set k 1 ; del k
		b| client tracking off ; client trackinginfo
		c| set k 1 ; client tracking on bcast prefix k
		client tracking off ; client tracking on bcast ; set k 1 ; client tracking off
		set k 1 ; client tracking on bcast
		set k 1 ; client tracking off ; client tracking on bcast
	`,
	"prefixes that overlap": `
		client tracking on bcast prefix b prefix cc prefix c prefix bb prefix b
		client tracking on bcast prefix abc prefix x prefix xy prefix ab prefix a
		client tracking on bcast prefix "" prefix a
		client tracking on bcast prefix a prefix b prefix ""
		client tracking on bcast prefix "" prefix ""
		client trackinginfo
		client tracking on bcast prefix m prefix d prefix tt
		client tracking on bcast prefix z prefix zz prefix m
		client tracking on bcast prefix z prefix m prefix zz
		client tracking on bcast prefix dd prefix ddd
		client tracking on bcast prefix t
		client tracking on bcast prefix n prefix ""
		client tracking on bcast prefix ""
		client tracking on bcast prefix l prefix n prefix ta
		client trackinginfo
		# Without a prefix nothing is checked, and then each one overlaps with the empty one.
		client tracking on bcast ; client trackinginfo
		client tracking on bcast ; client trackinginfo
		client tracking on bcast prefix q
		client tracking on bcast prefix m
		client tracking off ; client tracking on bcast prefix ""
		client tracking on bcast prefix ""
		client tracking on bcast prefix q prefix q
		client trackinginfo
	`,
	"one's own changes": `
		hello 3
		client tracking on noloop
		get k ; set k 1 ; get k
		b| set k 2
		get k ; flushall
		# Switched off before the reply, and still told.
		client tracking on ; get k
		multi ; set k 1 ; client tracking off ; ping ; exec
		multi ; client tracking on ; get k ; set k 1 ; ping ; exec
	`,
	"redirection": `
		client tracking on redirect 51
		get k
		c| set k 1
		b| subscribe __redis__:invalidate
		get k
		c| set k 2 ; flushall
		get k ; set k 1
		hello 3
		c| flushall
		get k
		b| unsubscribe ; set k 2 ; subscribe x
		get k
		b| reset ; hello 3
		b| set k 1 ; get k
		get k
		b| multi ; set k 1 ; get k ; exec
		b| flushall ; ping
		b| client tracking on ; get k
		get k
		b| set k 1
		b| get k
		b| flushall
		get k
		b| client reply off ; set k 1 ; ping ; client reply on
		get k
		close b
		c| set k 1
		client info ; info stats ; info clients
		client trackinginfo ; client getredir
		get k ; set k 2 ; get k
		multi ; set k 1 ; ping ; exec
		c| flushall
		client tracking on redirect 51
		client tracking on ; client trackinginfo
		client tracking off ; client tracking on bcast redirect 51
		client tracking on bcast redirect 52
		c| set k 1 ; ping
		# RESP2 has no place for it where one tracks for oneself.
		d| client tracking on ; get k ; subscribe __redis__:invalidate
		c| set k 2
	`,
	"blocked clients": `
		hello 3
		client tracking on
		lrange l 0 -1 ; lrange m 0 -1
		b> blmove l m left left 0
		c| rpush l 1
		b| ping
		lrange l 0 -1 ; lrange m 0 -1
		b> blmove l m left left 0
		rpush l 1
		b| ping
		lrange l 0 -1 ; lrange m 0 -1
		a> blmove l m left left 0
		c| rpush l 1
		ping
		client tracking on noloop ; lrange m 0 -1
		a> blmove l m left left 0
		c| rpush l 1
		client tracking off ; client tracking on bcast noloop
		b> bzpopmin z 0
		zadd z 1 x
		b| ping
		a> bzpopmin z 0
		b| zadd z 1 x
		ping
	`,
	"the table is too large": `
		hello 3
		client tracking on
		b| config set tracking-table-max-keys 1 hz 1
		get x
		get x ; ping ; info stats
		b| config set tracking-table-max-keys 0
		mget a b c
		b| set b 1
	`,
}
