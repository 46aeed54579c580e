package com.acme.everyday;

import com.acme.everyday.Diary.Appointment;
import com.acme.everyday.Diary.Mood;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The operations on the diary. */
final class DiaryUses extends Uses<Diary> {
    DiaryUses() {
        super("Diary diary = new Diary();", Diary::new);
        journaled("diary.appoint(%a, %b, %s);", (diary, a, b) -> diary.appoint(a, b, word(a)));
        journaled("diary.feel(Mood.values()[%b % 2], %a);", (diary, a, b) -> diary.feel(Mood.values()[b % 2], a));
        journaled("diary.know(%s, %b);", (diary, a, b) -> diary.know(word(a), b));
        journaled(
                "diary.know(%s, Map.of(%t, new int[] {%b}));",
                (diary, a, b) -> {
                    diary.know(word(a), Map.of(word(b), new int[] {b}));
                });
        journaled(
                "diary.know(%s, new Appointment(LocalTime.MAX, Duration.ofNanos(%b), Optional.empty()));",
                (diary, a, b) -> {
                    diary.know(word(a), new Appointment(LocalTime.MAX, Duration.ofNanos(b), Optional.empty()));
                });
        journaled(
                "diary.know(%s, new ArrayList<>(List.of(%t)));",
                (diary, a, b) -> {
                    diary.know(word(a), new ArrayList<>(List.of(word(b))));
                });
        journaled("diary.forget(%s);", (diary, a, b) -> diary.forget(word(a)));
        journaled("diary.work(new int[] {%a, %b});", (diary, a, b) -> diary.work(new int[] {a, b}));
        journaled("diary.work(diary.hours(%a));", (diary, a, b) -> diary.work(diary.hours(a)));
        other("diary.hours(%a)[0] += %b;", (diary, a, b) -> diary.hours(a)[0] += b);
        other(
                "var read = diary.seen().getTime() + diary.hours(%a)[1];",
                (diary, a, b) -> {
                    long unused = diary.seen().getTime() + diary.hours(a)[1];
                });
        other("diary.seen().setTime(%b);", (diary, a, b) -> diary.seen().setTime(b));
        other(
                "if (diary.facts().get(%s) instanceof List) add %t;",
                (diary, a, b) -> {
                    if (diary.facts().get(word(a)) instanceof ArrayList<?> list) {
                        add(list, word(b));
                    }
                });
    }

    @SuppressWarnings("unchecked")
    private static void add(ArrayList<?> list, String word) {
        ((List<String>) list).add(word);
    }
}
