package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.function.*;
import org.library.*;

/** Reads unwoven objects that refer to their parent. */
public class Payroll {
    private final Department department = new Department();

    @Checkpointed
    long total() {
        long total = 0;
        for (Department.Employee each : department.members()) total += each.salary();
        return total;
    }

    public static IntConsumer workload(int size) {
        Payroll payroll = new Payroll();
        for (int i = 0; i < size; i++) payroll.department.hire(3_000 + i);
        return step -> payroll.total();
    }
}
