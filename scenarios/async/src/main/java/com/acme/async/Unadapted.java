package com.acme.async;

import dev.reknit.Retry;
import org.springframework.web.context.request.async.DeferredResult;
import retrofit2.Call;

/** Returns types whose work is not guarded. */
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
