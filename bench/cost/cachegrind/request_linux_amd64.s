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

#define SYS_fork 57
#define SYS_exit_group 231

// The child has none of the runtime's threads, so it must not return to Go.
TEXT ·forkAndExit(SB), NOSPLIT, $0-8
	MOVQ  $SYS_fork, AX
	SYSCALL
	TESTQ AX, AX
	JNZ   parent
	XORQ  DI, DI
	MOVQ  $SYS_exit_group, AX
	SYSCALL

parent:
	MOVQ AX, ret+0(FP)
	RET
