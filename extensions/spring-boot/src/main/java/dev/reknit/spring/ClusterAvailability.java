package dev.reknit.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Refuses traffic while a cluster member is not ready. It masks the readiness state instead of publishing one, so that
 * it never overrides a refusal by Spring or the application.
 */
final class ClusterAvailability extends ApplicationAvailabilityBean {
    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(Class<S> type) {
        if (type == ReadinessState.class && !HealthReport.unreadyMembers().isEmpty()) {
            return new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC));
        }
        return super.getLastChangeEvent(type);
    }
}
