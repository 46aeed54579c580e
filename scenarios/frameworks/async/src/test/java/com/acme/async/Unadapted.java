package com.acme.async;

import dev.reknit.Retry;
import org.springframework.web.context.request.async.DeferredResult;
import retrofit2.Call;

/** Returns types whose work cannot be guarded. Only an agent sees this class, since it would fail the build. */
final class Unadapted {
    @Retry
    DeferredResult<String> response(DeferredResult<String> pending) {
        return pending;
    }

    @Retry
    Call<String> call(Call<String> unsent) {
        return unsent;
    }
}
