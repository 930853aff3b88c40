<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="raftlab: forgets-vote" tests="2" skipped="0" failures="0" errors="0" time="0.000">
    <testsuite name="3A" tests="1" skipped="0" errors="0" failures="0" time="0.000">
        <properties>
            <property name="submission" value="forgets-vote"/>
            <property name="state" value="graded"/>
            <property name="score" value="9"/>
            <property name="max-score" value="10"/>
            <property name="seed" value="0x0000000000005eed"/>
            <property name="digest" value="8795dec44b3b3e10"/>
            <property name="raftlab" value="0.1.7"/>
            <property name="deductions" value="10 % for safety"/>
            <property name="verdicts" value="course tests: 10/10 passed · rules: durable before visible"/>
        </properties>
        <testcase name="initial-election" classname="raftlab.3A" time="0.000">
            <properties>
                <property name="course-name" value="TestInitialElection3A"/>
                <property name="played" value="5"/>
                <property name="passed" value="5"/>
                <property name="failed" value="0"/>
                <property name="checks-met" value="5"/>
                <property name="checks-failed" value="0"/>
                <property name="checks-unknown" value="0"/>
                <property name="rule-errors" value="0"/>
                <property name="virtual-seconds" value="15.299000"/>
                <property name="rpcs" value="288"/>
                <property name="bytes" value="83934"/>
                <property name="planned" value="5"/>
                <property name="failure-rate-upper-95" value="0.450719728"/>
                <property name="score" value="5"/>
                <property name="max-score" value="5"/>
                <property name="credit" value="share"/>
                <property name="state" value="complete"/>
                <property name="visibility" value="visible"/>
                <property name="seeds" value="public"/>
            </properties>
        </testcase>
    </testsuite>
    <testsuite name="3C" tests="1" skipped="0" errors="0" failures="0" time="0.000">
        <properties>
            <property name="submission" value="forgets-vote"/>
            <property name="state" value="graded"/>
            <property name="score" value="9"/>
            <property name="max-score" value="10"/>
            <property name="seed" value="0x0000000000005eed"/>
            <property name="digest" value="8795dec44b3b3e10"/>
            <property name="raftlab" value="0.1.7"/>
            <property name="deductions" value="10 % for safety"/>
            <property name="verdicts" value="course tests: 10/10 passed · rules: durable before visible"/>
        </properties>
        <testcase name="persist1" classname="raftlab.3C" time="0.000">
            <properties>
                <property name="course-name" value="TestPersist13C"/>
                <property name="played" value="5"/>
                <property name="passed" value="5"/>
                <property name="failed" value="0"/>
                <property name="checks-met" value="5"/>
                <property name="checks-failed" value="0"/>
                <property name="checks-unknown" value="0"/>
                <property name="rule-errors" value="5"/>
                <property name="virtual-seconds" value="18.626832"/>
                <property name="rpcs" value="395"/>
                <property name="bytes" value="107158"/>
                <property name="planned" value="5"/>
                <property name="failure-rate-upper-95" value="0.450719728"/>
                <property name="score" value="5"/>
                <property name="max-score" value="5"/>
                <property name="credit" value="share"/>
                <property name="state" value="complete"/>
                <property name="visibility" value="visible"/>
                <property name="seeds" value="public"/>
            </properties>
        </testcase>
    </testsuite>
</testsuites>
