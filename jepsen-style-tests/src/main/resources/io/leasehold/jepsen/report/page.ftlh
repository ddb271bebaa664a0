<#-- What both pages share. -->
<#assign
  uplot = "/META-INF/resources/webjars/uplot/1.6.30/dist/uPlot."
  q = statics["io.leasehold.jepsen.report.ReadableNumbers"]
  phrases = statics["io.leasehold.jepsen.report.Phrases"]
  families = statics["io.leasehold.jepsen.report.FaultFamily"]
  timeline = statics["io.leasehold.jepsen.report.Timeline"]>

<#macro asset name><#assign file = .get_optional_template(name, {"parse": false})><@file.include /></#macro>

<#macro frame title start="">
<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>
<@asset uplot + "min.css"/>
<@asset "page.css"/>
</style>
</head>
<body data-start="${start}">
<h1>${title}</h1>
<#nested>
<script type="application/json" id="background">${plots.background()?no_esc}</script>
<script>
<@asset uplot + "iife.min.js"/>
<@asset "page.js"/>
</script>
</body>
</html>
</#macro>

<#-- A figure that page.js draws from its data. -->
<#macro figure data label id="">
<figure role="img" aria-label="${label}"<#if id?has_content> id="${id}"</#if>><script type="application/json">${data?no_esc}</script></figure>
</#macro>

<#-- What colours mean: the names of colours, and words. -->
<#macro legend colours>
<p class="legend"><#list colours as colour, words><span><i style="background: var(--${colour})"></i>${words}</span></#list></p>
</#macro>

<#macro background>
<p class="legend"><#list plots.faultFamilies() as family><span><i class="band" style="background: var(--${family})"></i>${family.words()}</span></#list>
<#if run.trace.stalls()?has_content><span><i style="background: var(--stall)"></i>the harness itself did not run</span></#if></p>
</#macro>

<#-- One violation in words, with the recorded lines that prove it. -->
<#macro proof violation>
<#local lines = violation.violation.proof>
<div class="proof" id="violation-${violation.number}">
<p><span class="mark">Violation ${violation.number}, ${violation.property} (${violation.property.claim()}).</span>
${violation.violation.message}</p>
<div class="scroll"><table class="wide">
<tr><th></th><th class="number">sent</th><th class="number">ended</th><th>who</th><th>what</th></tr>
<#list lines as line><#if line?index < 40>
<tr><td class="mark">${violation.number}.${line?counter}</td>
<td class="number"><a href="timeline.html#${plots.around([line])}">${q.time(timeline.beginNanos(line))}</a></td>
<td class="number"><#if line.returnedNanos??>${q.time(line.returnedNanos)}</#if></td>
<td class="name">${phrases.source(line)}</td><td>${phrases.entry(line)}</td></tr>
</#if></#list>
</table></div>
<#if lines?size gt 40><p class="quiet">${q.count(lines?size - 40, "more line")} of this proof in verdict.json.</p></#if>
</div>
</#macro>
