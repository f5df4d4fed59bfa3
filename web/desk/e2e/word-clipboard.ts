// A document in the form in which Word for Windows puts it on the clipboard. It is written after Word's output, not
// captured from it.

const CELL =
  "width:150.25pt;border:solid windowtext 1.0pt;\r\n  mso-border-alt:solid windowtext .5pt;padding:0cm 5.4pt";
const TEMPORARY = "file:///C:/Users/ana/AppData/Local/Temp/msohtmlclip1/01";

function paragraph(html: string): string {
  return `<p class=MsoNormal style='margin-bottom:0cm;line-height:normal'><span\r\n  lang=EN-GB>${html}<o:p></o:p></span></p>\r\n`;
}

function cell(html: string, span = ""): string {
  return `  <td width=200 ${span} valign=top style='${CELL}'>\r\n  ${html}  </td>\r\n`;
}

function item(level: number, font: string, label: string, text: string): string {
  return `<p class=MsoListParagraphCxSpMiddle style='text-indent:-18.0pt;mso-list:l0 level${level} lfo1'><![if !supportLists]><span
lang=EN-GB style='font-family:${font}'><span style='mso-list:Ignore'>${label}<span
style='font:7.0pt "Times New Roman"'>&nbsp;&nbsp;&nbsp;&nbsp; </span></span></span><![endif]><span
lang=EN-GB>${text}<o:p></o:p></span></p>\r\n\r\n`;
}

function picture(file: string, alt: string): string {
  return paragraph(`<!--[if gte vml 1]><v:shape id="Picture_x0020_1" type="#_x0000_t75" style='width:12pt;height:12pt'>
 <v:imagedata src="${TEMPORARY}/${file}" o:title=""/>
</v:shape><![endif]--><![if !vml]><img width=16 height=16 src="${TEMPORARY}/${file}" alt="${alt}" v:shapes="Picture_x0020_1"><![endif]>`);
}

function bold(text: string): string {
  return `<b style='mso-bidi-font-weight:normal'>${text}</b>`;
}

export const WORD_HTML: string = `<html xmlns:v="urn:schemas-microsoft-com:vml" xmlns:o="urn:schemas-microsoft-com:office:office"
xmlns:w="urn:schemas-microsoft-com:office:word" xmlns="http://www.w3.org/TR/REC-html40">
<head>
<meta http-equiv=Content-Type content="text/html; charset=utf-8">
<meta name=ProgId content=Word.Document>
<meta name=Generator content="Microsoft Word 15">
<link rel=File-List href="${TEMPORARY}/clip_filelist.xml">
<!--[if gte mso 9]><xml><w:WordDocument><w:View>Normal</w:View></w:WordDocument></xml><![endif]-->
<style>
<!--
 /* Style Definitions */
 p.MsoNormal, li.MsoNormal, div.MsoNormal {mso-style-parent:""; margin:0cm; font-family:"Calibri",sans-serif;}
h1 {mso-style-link:"Heading 1 Char"; mso-outline-level:1; color:#2F5496; font-weight:normal;}
span.Fare {mso-style-name:Fare; font-weight:bold;}
@list l0:level2 {mso-level-number-format:bullet; mso-level-text:o; font-family:"Courier New";}
-->
</style>
</head>
<body lang=EN-GB style='tab-interval:36.0pt;word-wrap:break-word'>
<!--StartFragment-->
<h1><span lang=EN-GB>Taxi fares<o:p></o:p></span></h1>
${paragraph(`The ${bold("night\r\nfare ")}<u>applies</u> from <i>23:00</i>.`)}
<p class=MsoNormal><span lang=EN-GB><o:p>&nbsp;</o:p></span></p>
<table class=MsoTableGrid border=1 cellspacing=0 cellpadding=0 style='border-collapse:collapse;mso-yfti-tbllook:1184'>
 <tr style='mso-yfti-irow:0;mso-yfti-firstrow:yes'>
${cell(paragraph(bold("Zone")))}${cell(paragraph(bold("Fare")), "colspan=2")} </tr>
 <tr style='mso-yfti-irow:1'>
${cell(paragraph("City"), "rowspan=2")}${cell(paragraph("Day") + item(1, "Symbol", "·", "Sundays too"))}${cell(paragraph("13"))} </tr>
 <tr style='mso-yfti-irow:2;mso-yfti-lastrow:yes'>
${cell(paragraph("Night"))}${cell(paragraph("<span class=Fare>16</span>"))} </tr>
</table>
${item(1, "Calibri", "1.", "Start the meter")}${item(2, '"Courier New"', "o", "Check the seal")}${item(1, "Calibri", "2.", "Print the receipt")}
${picture("clip_image001.png", "Meter")}
${picture("clip_image002.emz", "Chart")}
<p class=MsoNormal><b><span style='font-family:宋体'>注意：</span></b><span style='font-family:宋体'>夜间加收</span><o:p></o:p></p>
<!--EndFragment-->
</body>
</html>`;

/** The same document's RTF: a PNG with its copy for old programs, and a chart as a metafile. */
export function wordRtf(png: Buffer): string {
  const hex = png.toString("hex").replace(/.{64}/g, "$&\r\n");
  return String.raw`{\rtf1\ansi Taxi fares\par
{\*\shppict{\pict{\*\picprop\shplid1025{\sp{\sn shapeType}{\sv 75}}}\picw423\pich423\pngblip\bliptag-1{\*\blipuid 0123456789abcdef0123456789abcdef}${hex}}}{\nonshppict{\pict\picw423\pich423\wmetafile8 0100090000}}\par
{\*\shppict{\pict\picw423\pich423\emfblip 010000006c000000}}{\nonshppict{\pict\wmetafile8 0100090000}}\par}`;
}
