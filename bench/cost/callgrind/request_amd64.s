#include "textflag.h"

// The sequence of valgrind/valgrind.h, which does nothing on a real processor.
TEXT ·sendRequest(SB), NOSPLIT, $0-8
	MOVQ  words+0(FP), AX
	ROLQ  $3, DI
	ROLQ  $13, DI
	ROLQ  $61, DI
	ROLQ  $51, DI
	XCHGQ BX, BX
	RET
