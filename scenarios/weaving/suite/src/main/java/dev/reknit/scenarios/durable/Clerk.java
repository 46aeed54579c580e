package dev.reknit.scenarios.durable;

import dev.reknit.Atomic;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;

/** A service without state whose atomic methods use reflection themselves. */
final class Clerk {
    private Clerk() {}

    @Atomic
    static void rename(Club club, boolean byHandle, boolean fails) throws ReflectiveOperationException {
        Field name = Club.Member.class.getDeclaredField("name");
        if (byHandle) {
            MethodHandles.privateLookupIn(Club.Member.class, MethodHandles.lookup())
                    .unreflectVarHandle(name)
                    .set(club.member(), "handled");
        } else {
            name.setAccessible(true);
            name.set(club.member(), "reflected");
        }
        if (fails) {
            throw new IllegalStateException("refused");
        }
    }
}
